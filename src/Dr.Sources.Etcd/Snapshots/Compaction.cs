namespace Dr.Sources.Etcd.Snapshots;

/// <summary>How far a snapshot is compacted. As in etcd, -1 means never.</summary>
/// <param name="Finished">Superseded records up to here are gone from the file.</param>
/// <param name="Scheduled">
/// A server applies this one at startup, although the records may still be in the file. Equal to <paramref name="Finished"/> unless
/// the snapshot was taken while a compaction ran.
/// </param>
public sealed record Compaction(long Finished, long Scheduled)
{
    public const long Never = -1;

    /// <summary>The compact revision of a server that has started from the file.</summary>
    public long Newest => Math.Max(Finished, Scheduled);

    /// <summary>The revision of a server that has started from the file: compaction may have taken the newest records.</summary>
    public long RevisionOf(long highestRecord) => Math.Max(Math.Max(highestRecord, Newest), 1);
}
