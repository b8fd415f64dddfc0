using Dr.Findings;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>One backup of the claims of an application: its part of a point, or a capture.</summary>
internal abstract class Backup
{
    /// <summary>When it was due or began.</summary>
    public abstract DateTimeOffset Since { get; }

    public abstract DateTimeOffset CompletedAt { get; }

    /// <summary>Null if it was not recorded.</summary>
    public abstract string? ClusterUid { get; }

    /// <summary>Whether it can be read, and no damage is known.</summary>
    public abstract bool IsUsable { get; }

    public IReadOnlyList<VolumeSnapshot> Snapshots { get; init; } = [];

    public IReadOnlyList<Finding> Findings { get; init; } = [];

    /// <summary>Whether the application had claims then, with or without a snapshot.</summary>
    public bool HasApplication => Snapshots.Count + Findings.Count > 0;

    /// <summary>Whether it has every claim that Dr is meant to copy, in a normal state.</summary>
    public bool IsComplete =>
        HasApplication
        && !Findings.Any(finding =>
            finding.Code is Codes.Volumes.NotCaptured or Codes.Volumes.Abnormal or Codes.Volumes.Pending
        );

    /// <summary>The moment of its oldest claim.</summary>
    public DateTimeOffset Moment => Snapshots.Select(MomentOf).DefaultIfEmpty(Since).Min();

    /// <summary>The backup has found that no pod has used an idle claim since its snapshot.</summary>
    public DateTimeOffset MomentOf(VolumeSnapshot snapshot) =>
        snapshot is { IsStale: false, IsPending: false, IdleDigest: not null } && snapshot.CapturedAt < Since
            ? Since
            : snapshot.CapturedAt;

    /// <summary>A missing id never counts as a difference.</summary>
    public bool IsOfSameCluster(Backup other) =>
        ClusterUid is null || other.ClusterUid is null || ClusterUid == other.ClusterUid;
}
