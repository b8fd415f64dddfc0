using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Capture;

/// <summary>A volume that a backup is to copy.</summary>
/// <param name="Node">Null if it is unknown.</param>
/// <param name="Earlier">Its snapshot in the last backup, which is its last good state.</param>
internal sealed record WantedVolume(ClusterVolume Volume, string? Node, VolumeSnapshot? Earlier, VolumeHook? Hook)
{
    public bool MayBeEmpty { get; init; }

    /// <summary>See <see cref="VolumeOptions.Reread"/>.</summary>
    public bool IsReread { get; init; }

    /// <summary>Null unless its pods may be frozen.</summary>
    public VolumePause? Pause { get; init; }

    /// <summary>Its databases are copied file by file, without a warning.</summary>
    public bool IgnoresDatabases { get; init; }

    /// <inheritdoc cref="VolumeSnapshot.MayBeInconsistent"/>
    public bool MayBeInconsistent { get; init; }

    /// <summary>Its namespace has another volume, or a database server.</summary>
    public bool SharesMoment { get; init; }

    /// <summary>For a repeated pass: the snapshot of the first. Otherwise null.</summary>
    public VolumeSnapshot? FirstPass { get; init; }

    /// <summary>Prefixes of the paths that a server's own copy covers.</summary>
    public IReadOnlyList<string> Owned { get; init; } = [];

    /// <summary>Whether a file below <see cref="Owned"/> belongs to another program than the server.</summary>
    public Func<string, bool> IsForeign { get; init; } = _ => false;

    public bool CopiesDatabases => Hook is null && !IgnoresDatabases;

    /// <summary>Patterns of restic, relative to the volume, for the files that a database's own copy replaces.</summary>
    public IReadOnlyList<string> Excluded { get; init; } = [];

    public LeftOutPaths LeftOut { get; init; } = LeftOutPaths.None;

    /// <summary>See <see cref="NodeCopies.PreloadAsync"/>.</summary>
    public bool IsPreload { get; init; }

    /// <summary>The data of <see cref="Earlier"/> has no known damage, so restic need not run if no file has changed.</summary>
    public bool TrustsEarlier { get; init; }

    /// <summary>The newest earlier point with a snapshot of it that is known to be good.</summary>
    public RecoveryPointId? LastConsistentPoint { get; init; }

    /// <summary>Only its claim exists.</summary>
    public bool IsGone { get; init; }

    /// <summary>The user has declared its present state to be good.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>Null unless Dr has restored its claim since <see cref="Earlier"/>.</summary>
    public RestoreRecord? Restore { get; init; }

    /// <summary>Other nodes on which its pods use a different directory of the same path.</summary>
    public IReadOnlyList<string> UnsharedNodes { get; init; } = [];

    /// <summary>The <see cref="LastConsistentPoint"/> of a volume that has this snapshot in that point.</summary>
    public static RecoveryPointId? ConsistentPointOf(VolumeSnapshot? snapshot, RecoveryPointId? point) =>
        snapshot
            is {
                Consistency: not (Consistency.Unknown or Consistency.Changed),
                Inconsistency: null,
                IsIncomplete: false
            }
            ? point
            : snapshot?.LastConsistentPoint;
}
