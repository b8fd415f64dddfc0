using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Whether a host has the account and the files that a member's captured settings need.</summary>
/// <param name="Obstacle">Why the member cannot run as that account; null if it can.</param>
/// <param name="MissingFiles">Of the files that the settings name.</param>
internal sealed record HostAccess(string? Obstacle, IReadOnlyList<string> MissingFiles)
{
    private const string Script = """
        user=$1; shift
        [ -z "$user" ] || id -u "$user" >/dev/null 2>&1 || { echo "obstacle there is no such account"; user=; }
        for file in "$@"; do
          if [ ! -e "$file" ]; then echo "missing $file"
          elif [ -n "$user" ] && ! chroot --userspec="$user:$(id -g "$user")" / test -r "$file"; then echo "obstacle it cannot read $file"
          fi
        done
        """;

    public static HostAccess Unrestricted { get; } = new(null, []);

    /// <summary>The account that Dr's unit should use; null for root.</summary>
    public static string? UserOf(EtcdInventory etcd, MemberService? reference) =>
        (etcd.RunAs ?? reference?.User) is { } user and not "root" ? user : null;

    /// <summary>The files that one setting names. Those of <c>auth-token</c> are options within its value.</summary>
    public static IEnumerable<string> FilesOf(string value) =>
        value.Split(',').Select(part => part.Split('=')[^1]).Where(part => part.StartsWith('/'));

    public static async Task<HostAccess> CheckAsync(
        IHost host,
        string? user,
        IReadOnlyList<string> files,
        CancellationToken cancellationToken
    )
    {
        var output = await host.RequireAsync(
            "check the account and the files of etcd",
            HostCommand.Shell(Script, [user ?? "", .. files]),
            cancellationToken
        );
        var lines = output
            .Split('\n')
            .Select(line => line.Split(' ', 2))
            .ToLookup(words => words[0], words => words[^1]);
        return new HostAccess(lines["obstacle"].FirstOrDefault(), [.. lines["missing"]]);
    }
}
