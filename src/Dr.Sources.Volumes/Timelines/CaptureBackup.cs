using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>A capture. Until it is read, only its key is known.</summary>
internal sealed class CaptureBackup(CaptureEntry entry) : Backup
{
    public CaptureEntry Entry => entry;

    public bool IsRead { get; private init; }

    /// <summary>Null unless it <see cref="IsUsable"/>.</summary>
    public NamespaceCapture? Content { get; private init; }

    public override DateTimeOffset Since => entry.StartedAt;

    public override DateTimeOffset CompletedAt => entry.CompletedAt;

    public override string? ClusterUid => Content?.ClusterUid;

    public override bool IsUsable => Content is not null;

    public bool IsDamaged => IsRead && !IsUsable;

    public bool HasFailed => entry.Kind == CaptureKind.Failed;

    /// <inheritdoc cref="VolumeSnapshot.NeededLogs"/>
    public IEnumerable<LogSegments> NeededLogs =>
        Content?.AllSnapshots().SelectMany(snapshot => snapshot.NeededLogs()) ?? [];

    /// <summary>The value for <c>--at</c>.</summary>
    public DateTimeOffset Time => Content?.ExactTime() ?? entry.CompletedAt;

    /// <param name="content">Null if it cannot be read, or if the store lacks one of its snapshots.</param>
    public static CaptureBackup Read(CaptureEntry entry, NamespaceCapture? content) =>
        new(entry)
        {
            IsRead = true,
            Content = content,
            // It also has the released volumes of its namespace.
            Snapshots = [.. content?.Snapshots().Where(snapshot => snapshot.Application() == entry.Namespace) ?? []],
            Findings =
            [
                .. content
                    ?.AllFindings()
                    .Where(finding => finding.Application is null || finding.Application == entry.Namespace)
                    ?? [],
            ],
        };

    public bool IsAfter(PointBackup point) => entry.IsAfter(point.Point, point.Facts);

    /// <summary>Its own moment names it too, although it was still being stored then.</summary>
    public bool IsReachedAt(DateTimeOffset time) =>
        CompletedAt <= time || Content?.Snapshots().Any(snapshot => snapshot.IsOfMoment(time)) == true;
}
