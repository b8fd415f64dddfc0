using Dr.Manifests;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>
/// All that a store has of one application. It has nothing of any other, so no other can change its answers: which moments can be
/// restored (<see cref="OfferedBackups"/>, <see cref="LogWindows"/>), what a moment needs (<see cref="ClaimChoice"/>), and what must be
/// kept (<see cref="TimelineRetention"/>). Pure.
/// </summary>
/// <param name="Name">Its namespace.</param>
/// <param name="Points">Newest first, with those in which it did not exist.</param>
/// <param name="Captures">Newest first.</param>
internal sealed record ApplicationTimeline(
    string Name,
    IReadOnlyList<PointBackup> Points,
    IReadOnlyList<CaptureBackup> Captures
)
{
    /// <summary>The chains of its databases' logs. Empty unless the question needs them.</summary>
    public IReadOnlyList<StoredLog> Logs { get; init; } = [];

    /// <summary>The clusters before the present one.</summary>
    public IReadOnlyList<ClusterLife> Replaced { get; init; } = [];

    /// <summary>Its repository has lost data, and it is not known which backups need that.</summary>
    public bool HasUnattributedLoss { get; init; }

    /// <summary>The points and the captures that were read, newest first.</summary>
    public IEnumerable<Backup> Backups =>
        Points
            .Concat<Backup>(Captures.Where(capture => capture.IsUsable))
            .OrderByDescending(backup => backup.CompletedAt);

    /// <summary>Of the captures that were read.</summary>
    public IEnumerable<LogSegments> NeededLogs => Captures.SelectMany(capture => capture.NeededLogs);

    /// <summary>Without the points that are dated in the future, which would mask all others until their date.</summary>
    public ApplicationTimeline Until(DateTimeOffset now) =>
        this with
        {
            Points = [.. Points.Where(point => point.Point.StartedAt <= now + ClockSkew.Tolerated)],
        };

    /// <summary>Its newest capture, if that is later than the newest point with volumes; otherwise null.</summary>
    /// <remarks>The volumes without a claim are captured with several namespaces, so only a point has them all.</remarks>
    public CaptureBackup? CaptureAfterPoints =>
        Name != VolumeSnapshot.Unbound
        && Captures is [var newest, ..]
        && Points.FirstOrDefault(point => point.HasVolumes) is { } point
        && newest.IsAfter(point)
            ? newest
            : null;

    /// <summary>The backup that says which claims exist now; null without a point.</summary>
    public Backup? Present =>
        CaptureAfterPoints is { IsUsable: true } capture && Points[0].HasVolumes ? capture : Points.FirstOrDefault();

    /// <summary>The newest point that was completed by a time, whatever its state; null if there is none.</summary>
    public PointBackup? PointAt(DateTimeOffset time) =>
        Points.FirstOrDefault(point => point.HasVolumes && point.CompletedAt <= time);

    /// <summary>Whether the damage in a point may be in data that later and earlier captures share with it.</summary>
    public bool SharesDamage(PointBackup point) =>
        point.Damage is { } damage && (HasUnattributedLoss || !point.Entry.MissingShared.Contains(damage));

    /// <summary>Whether a capture may need what its repository has lost, or what is damaged in the point before it.</summary>
    public bool MayBeDamaged(CaptureBackup capture) =>
        HasUnattributedLoss || (PointAt(capture.Time) is { } point && SharesDamage(point));

    /// <summary>Its last backups in a replaced cluster, newest first: that point, and the newest capture if it is later.</summary>
    public List<Backup> LastBackupsOf(ClusterLife cluster)
    {
        var point = LastPointOf(cluster);
        var capture = Captures.FirstOrDefault(capture => !capture.HasFailed && capture.ClusterUid == cluster.Uid);
        Backup?[] backups = [point is null || capture?.IsAfter(point) == true ? capture : null, point];
        return [.. backups.OfType<Backup>()];
    }

    /// <summary>The newest point of a replaced cluster that has volumes; null if none is left.</summary>
    public PointBackup? LastPointOf(ClusterLife cluster) =>
        Points.FirstOrDefault(point => point.HasVolumes && point.Id <= cluster.LastPoint) is { } last
        && (last.ClusterUid ?? cluster.Uid) == cluster.Uid
            ? last
            : null;
}
