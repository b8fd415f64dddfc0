using Dr.Distributions.Model;
using Dr.Findings;
using Dr.Infrastructure.FileSystem;
using Dr.Modules.Restores;
using Dr.Modules.Topology;

namespace Dr.Distributions.Capture;

/// <summary>Checks that a point has the datastore that the cluster uses, and the token that opens it.</summary>
internal static class DistributionProof
{
    public static async Task<IReadOnlyList<Finding>> CheckAsync(
        RestoreSource.FromPoint source,
        string scratch,
        CancellationToken cancellationToken
    )
    {
        if (!source.Holds.Contains(RestoreParts.Distribution))
        {
            return source.Point.Missing.Contains(RestoreParts.Distribution)
                ? [Incomplete("the point lacks the server token and the files of the nodes")]
                : [];
        }

        var cluster = await DistributionCluster.OpenAsync(source, cancellationToken);
        bool? isSqlite = source.Holds.Contains(RestoreParts.Etcd)
            ? EtcdSourceFacts.Of(source.Point.Manifest).IsFromSqlite
            : null;
        if (FindOtherDatastore(cluster, isSqlite) is { } other)
        {
            return [other];
        }

        if (isSqlite is null)
        {
            return [];
        }

        using var file = AnonymousFile.Create(scratch, "snapshot");
        var keys = await SnapshotKeys.ReadAsync(source, file, scratch, cancellationToken);
        return keys.FindWrongToken(cluster) is { } why ? [Incomplete(why)] : [];
    }

    /// <summary>A server that has moved to another datastore leaves the old one behind, and that can still be read.</summary>
    /// <param name="isSqlite">What is backed up under <c>etcd</c>; null if nothing is.</param>
    public static Finding? FindOtherDatastore(DistributionCluster cluster, bool? isSqlite) =>
        (cluster.Datastore, isSqlite) switch
        {
            (Datastore.Etcd, not false) => Incomplete("it uses its embedded etcd, which is not backed up"),
            (Datastore.Sqlite, not true) => Incomplete("it uses SQLite, which is not backed up"),
            (Datastore.External, true) => Incomplete(
                "it uses an external datastore, and no longer the SQLite database that is backed up"
            ),
            _ => null,
        };

    private static Finding Incomplete(string why) =>
        new(
            Severity.Critical,
            Codes.Distribution.Incomplete,
            RestoreParts.Distribution,
            $"the cluster cannot be rebuilt: {why}",
            $"fix what `dr-service check` reports, compare dr.yaml with {Distribution.Page}, and take a new backup"
        );
}
