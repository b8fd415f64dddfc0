using System.Text;
using Dr.Sources.Etcd.Snapshots;
using Dr.Sources.Kubernetes.Model;

namespace Dr.EtcdObjects.Comparison;

/// <summary>The history in an etcd snapshot, used to distinguish deleted objects from lost ones.</summary>
/// <param name="Compacted">Deletions up to this revision are forgotten.</param>
/// <param name="Newest">Anything with a higher revision was written after the snapshot.</param>
/// <param name="Deleted">Keys of cluster objects, with the revision at which each was last deleted after the first list.</param>
public sealed record SnapshotHistory(long Compacted, long Newest, IReadOnlyDictionary<string, long> Deleted)
{
    /// <summary>For a snapshot that was not read.</summary>
    public static SnapshotHistory None { get; } = new(long.MaxValue, 0, new Dictionary<string, long>());

    /// <summary>The places below <c>/registry/</c> that have any record; null if the snapshot was not read.</summary>
    public IReadOnlySet<string>? Places { get; private init; }

    /// <summary>Whether objects of this type were listed and the snapshot has no record of any.</summary>
    public bool Lacks(ObjectTypeFacts type) =>
        type.Listed > 0 && Places?.Overlaps(StoredType.Places(type.Type)) == false;

    /// <summary>Reads every record once.</summary>
    /// <exception cref="BoltFormatException">The file is damaged, or is not an etcd snapshot.</exception>
    public static SnapshotHistory Read(string path, ObjectsFacts objects, CancellationToken cancellationToken)
    {
        using var file = KeyBucket.Open(path);
        // Objects deleted before the first list are in no list, and an etcd that is never compacted still has all its deletions.
        var first = RegistryComparison.Revisions(objects).DefaultIfEmpty(long.MaxValue).Min();
        var deleted = new Dictionary<string, long>(StringComparer.Ordinal);
        var places = new HashSet<string>(StringComparer.Ordinal);
        var highest = 0L;
        file.ForEachRecord(
            (revision, _, record) =>
            {
                highest = revision.Main;
                var key = KeyValueRecord.Key(record);
                if (!IsObject(key))
                {
                    return;
                }

                places.Add(Encoding.UTF8.GetString(LiveKeyCounter.TypeOf(key["/registry/".Length..])));
                if (revision.Main > first && revision.IsTombstone)
                {
                    deleted[Encoding.UTF8.GetString(key)] = revision.Main;
                }
            },
            cancellationToken
        );
        var compaction = file.Compaction();
        return new SnapshotHistory(compaction.Newest, compaction.RevisionOf(highest), deleted) { Places = places };
    }

    // Events expire by the thousand, and no point holds any.
    private static bool IsObject(ReadOnlySpan<byte> key) =>
        key.StartsWith("/registry/"u8) && !key.StartsWith("/registry/events/"u8);
}
