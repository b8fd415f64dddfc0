using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;

namespace Dr.Sources.Etcd.Services;

/// <summary>An etcd server that runs on a host, also in a container.</summary>
internal sealed record EtcdProcess(EtcdCommand Command, MemberService Service)
{
    // A process that exits meanwhile is skipped. Only root and the process's own account can read its environment.
    private const string Script = """
        for file in $(grep -ls '^etcd' /proc/[0-9]*/comm); do
          process=${file%/comm}
          arguments=$(tr '\0' '\n' 2>/dev/null <"$process/cmdline") && [ -n "$arguments" ] || continue
          variables=$(tr '\0' '\n' 2>/dev/null <"$process/environ") || {
            [ -e "$process" ] || continue
            echo "cannot read $process/environ: permission denied" >&2; exit 1
          }
          owner=$(sed -n 's/^Uid:[^0-9]*\([0-9]*\).*/\1/p' "$process/status" 2>/dev/null)
          echo "process $process"
          echo "user $(id -nu "$owner" 2>/dev/null || :)"; echo "user $owner"
          echo "directory $(readlink "$process/cwd")"
          sed -n 's,.*/\([^/]*\)\.service$,unit \1,p' "$process/cgroup" 2>/dev/null
          printf '%s\n' "$arguments" | sed 's/^/argument /'
          printf '%s\n' "$variables" | sed -n 's/^ETCD_/variable ETCD_/p'
          echo
        done
        """;

    /// <exception cref="HostException">The host does not respond, or the login may not read the processes.</exception>
    public static async Task<IReadOnlyList<EtcdProcess>> ListAsync(IHost host, CancellationToken cancellationToken)
    {
        var output = await host.RequireAsync("read the settings of etcd", HostCommand.Shell(Script), cancellationToken);
        return await Task.WhenAll(
            output
                .Split("\n\n", StringSplitOptions.RemoveEmptyEntries)
                .Select(block =>
                    block
                        .Split('\n')
                        .Select(line => line.Split(' ', 2))
                        .Where(words => words is [_, not ""])
                        .ToLookup(words => words[0], words => words[1])
                )
                .Where(lines => lines.Contains("user") && EtcdFlags.IsServer(lines["argument"].FirstOrDefault("")))
                .Select(lines => ReadAsync(host, lines, cancellationToken))
        );
    }

    private static async Task<EtcdProcess> ReadAsync(
        IHost host,
        ILookup<string, string> lines,
        CancellationToken cancellationToken
    )
    {
        var command = await EtcdCommand.ReadAsync(
            host,
            [.. lines["argument"]],
            lines["variable"].Select(line => line.Split('=', 2)).Select(pair => KeyValuePair.Create(pair[0], pair[^1])),
            lines["directory"].FirstOrDefault(Path.IsPathRooted, "/"),
            $"{lines["process"].First()}/root",
            cancellationToken
        );
        return new EtcdProcess(command, command.ToService(lines["user"].First(), lines["unit"].FirstOrDefault()));
    }
}
