using Dr.Retention;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>Decides which captures have expired by their age. A point keeps its snapshots whatever happens to their captures. Pure.</summary>
internal static class CaptureRetention
{
    /// <param name="captures">Of one namespace, newest first.</param>
    /// <param name="pointAt">When the newest point with volumes began. Ages count from then, so nothing expires while backups fail.</param>
    /// <param name="isInPoint">Whether that point has the namespace.</param>
    public static IEnumerable<CaptureEntry> Expired(
        IReadOnlyList<CaptureEntry> captures,
        RetentionPolicy policy,
        DateTimeOffset pointAt,
        bool isInPoint
    )
    {
        var recent = captures.Where(capture => (pointAt - capture.CompletedAt).TotalHours < policy.Hourly).ToList();
        var hourly = recent
            .Where(capture => capture.IsScheduled)
            .DistinctBy(capture => capture.StartedAt.UtcTicks / TimeSpan.TicksPerHour);
        var manual = captures.Where(capture =>
            capture.Kind == CaptureKind.Manual
            && (recent.Contains(capture) || (pointAt - capture.CompletedAt).TotalDays < policy.Daily)
        );
        var inNoPoint = captures.Where(capture => capture.Kind != CaptureKind.Failed && capture.CompletedAt > pointAt);
        // The next backup starts from the newest. That of a deleted namespace may have files that no point has.
        var newest = (isInPoint ? captures : recent).Take(1);
        return captures.Except([.. hourly, .. manual, .. inNoPoint, .. newest]);
    }
}
