using System.Text;
using System.Text.RegularExpressions;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>Determines the role of a server that the backup has not asked, as far as its files show it.</summary>
internal static partial class StoredMember
{
    /// <summary>The same for the claims of a StatefulSet, and for those that a chart names after their roles.</summary>
    public static string GroupOf(string claim) => RoleAndOrdinal().Replace(ClaimName.Of(claim).Name, "");

    public static async Task<DatabaseMember?> IdentifyAsync(StoredDirectory data, CancellationToken cancellationToken)
    {
        var state = await ReadAsync("grastate.dat");
        if (Guid.TryParse(Field(state, "uuid"), out var cluster) && cluster != Guid.Empty)
        {
            return new($"{cluster}", MemberRole.Peer)
            {
                Archives = false,
                Facts = MemberFacts.Of(
                    (MemberFacts.Galera, $"{cluster}"),
                    (MemberFacts.GaleraView, Field(await ReadAsync("gvwstate.dat"), "view_id")),
                    (MemberFacts.SafeToBootstrap, MemberFacts.Flag(Field(state, "safe_to_bootstrap") == "1")),
                    (MemberFacts.AbsoluteAddress, MemberFacts.Flag(true))
                ),
            };
        }

        // An online copy has no relay logs, so it may be that of a replica without showing it.
        var isReplica = (await data.ListAsync("", cancellationToken)).Any(ReplicaFile().IsMatch);
        var otherwise = data.Database.Consistency == Consistency.Database ? MemberRole.Peer : MemberRole.Primary;
        var group =
            otherwise == MemberRole.Peer
                ? await GroupOfSchemasAsync(data, cancellationToken)
                : GroupOf(data.Snapshot.Name);
        return new(group, isReplica ? MemberRole.Replica : otherwise)
        {
            Archives = false,
            Facts = MemberFacts.Of((MemberFacts.AbsoluteAddress, MemberFacts.Flag(isReplica))),
        };

        async Task<string[]> ReadAsync(string file) =>
            Encoding.UTF8.GetString(await data.ReadAsync(file, cancellationToken)).Split('\n');
    }

    // Whatever their claims are called, a primary and its replicas have the same schemas.
    private static async Task<string> GroupOfSchemasAsync(StoredDirectory data, CancellationToken cancellationToken)
    {
        var directories = await data.ListDirectoriesAsync(cancellationToken);
        return string.Join(
            '/',
            directories.Where(name => name is not (['#' or '.', ..] or "lost+found")).Order(StringComparer.Ordinal)
        );
    }

    private static string? Field(string[] lines, string name) =>
        lines.Select(line => line.Split(':', 2)).FirstOrDefault(field => field[0] == name)?[^1].Trim();

    [GeneratedRegex(@"(-(primary|secondary|master|slave|replica))?(-\d+)?$")]
    private static partial Regex RoleAndOrdinal();

    [GeneratedRegex(@"^((dr-restore\.)?master(-.+)?\.info|.*relay.*\.index)$")]
    private static partial Regex ReplicaFile();
}
