namespace Dr.Sources.Etcd.Snapshots;

/// <summary>Live keys by Kubernetes type as they were at several revisions, read from one snapshot file.</summary>
public static class TypeCounts
{
    /// <summary>
    /// Reads every record once. Counts are exact only while the file still holds the history: from <see cref="Compaction.Newest"/> to the
    /// file's newest record. Revisions outside that range are omitted.
    /// </summary>
    /// <exception cref="BoltFormatException">The file is damaged, or is not an etcd snapshot.</exception>
    public static IReadOnlyDictionary<long, IReadOnlyDictionary<string, long>> Read(
        string path,
        IEnumerable<long> revisions,
        CancellationToken cancellationToken
    )
    {
        using var file = KeyBucket.Open(path);
        var compacted = file.Compaction().Newest;
        var pending = new Queue<long>(revisions.Distinct().Order().Where(revision => revision >= compacted));
        var counts = new Dictionary<long, IReadOnlyDictionary<string, long>>();
        var keys = new LiveKeyCounter();
        file.ForEachRecord(
            (revision, _, record) =>
            {
                while (pending.TryPeek(out var next) && next < revision.Main)
                {
                    counts[pending.Dequeue()] = keys.ByType;
                }

                keys.Add(revision, record);
            },
            cancellationToken
        );
        // The state after the file's newest record cannot be determined from the file.
        var end = file.Compaction().RevisionOf(keys.HighestRevision);
        while (pending.TryDequeue(out var last) && last <= end)
        {
            counts[last] = keys.ByType;
        }

        return counts;
    }
}
