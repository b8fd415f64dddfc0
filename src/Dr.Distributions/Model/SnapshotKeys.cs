using System.Text;
using Dr.Errors;
using Dr.Infrastructure.FileSystem;
using Dr.Modules.Restores;
using Dr.Sources.Etcd;
using Dr.Sources.Etcd.Snapshots;

namespace Dr.Distributions.Model;

/// <summary>The keys that exist at the end of a snapshot, without their values.</summary>
/// <param name="Revision">Of its last record.</param>
/// <param name="Keys">The metadata is null if the value is encrypted, or is not an object.</param>
internal sealed record SnapshotKeys(long Revision, IReadOnlyDictionary<string, StoredMetadata?> Keys)
{
    /// <summary>Writes the snapshot of a point with its replayed changes, and reads it.</summary>
    /// <exception cref="IntegrityException">It is damaged.</exception>
    public static async Task<SnapshotKeys> ReadAsync(
        RestoreSource.FromPoint source,
        AnonymousFile file,
        string scratch,
        CancellationToken cancellationToken
    )
    {
        await new EtcdModule().Changes.WriteAsync(source, file.Content, scratch, cancellationToken);
        await file.Content.FlushAsync(cancellationToken);
        return await Task.Run(() => Read(file.Path, cancellationToken), cancellationToken);
    }

    /// <summary>Why the captured token does not open this datastore; null if it does.</summary>
    public string? FindWrongToken(DistributionCluster cluster) =>
        Keys.ContainsKey(cluster.BootstrapKey)
            ? null
            : "the datastore has no bootstrap data for the captured server token";

    private static SnapshotKeys Read(string path, CancellationToken cancellationToken)
    {
        using var file = KeyBucket.Open(path);
        var keys = new Dictionary<string, StoredMetadata?>(StringComparer.Ordinal);
        var last = 0L;
        file.ForEachRecord(
            (revision, _, record) =>
            {
                var key = Encoding.UTF8.GetString(KeyValueRecord.Key(record));
                last = revision.Main;
                if (revision.IsTombstone)
                {
                    keys.Remove(key);
                }
                else
                {
                    keys[key] = StoredMetadata.Of(KeyValueRecord.Value(record));
                }
            },
            cancellationToken
        );
        return new(last, keys);
    }
}
