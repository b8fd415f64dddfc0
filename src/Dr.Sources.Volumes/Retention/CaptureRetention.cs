using Dr.Manifests;
using Dr.Retention;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Retention;

/// <summary>Decides which captures have expired. A point keeps its snapshots whatever happens to their captures. Pure.</summary>
internal static class CaptureRetention
{
    /// <param name="captures">By namespace, newest first.</param>
    /// <param name="points">Newest first.</param>
    /// <returns>Oldest first.</returns>
    public static List<CaptureEntry> Expired(
        ILookup<string, CaptureEntry> captures,
        List<RecoveryPoint> points,
        RetentionPolicy policy,
        DateTimeOffset now
    )
    {
        if (
            points.Find(point => !point.Missing.Contains(VolumesFacts.Source) && point.StartedAt <= now)
            is not { } newest
        )
        {
            return [];
        }

        var inPoint = VolumesFacts.Of(newest.Manifest).Captures?.Ids;
        return
        [
            .. captures
                .SelectMany(same =>
                    Expired([.. same], policy, newest.StartedAt, inPoint?.ContainsKey(same.Key) == true)
                )
                .OrderBy(entry => entry.CompletedAt),
        ];
    }

    /// <summary>The newest point before each scheduled or manual capture that stays. An interim point counts only if no other does.</summary>
    public static List<PointReference> Bases(
        ILookup<string, CaptureEntry> captures,
        List<RecoveryPoint> points,
        RetentionPolicy policy,
        DateTimeOffset now
    )
    {
        var candidates = points
            .Where(point => point.HasUsable(VolumesFacts.Source))
            .OrderBy(point => point.IsInterim)
            .ToList();
        var bases =
            from capture in captures.SelectMany(same => same).Except(Expired(captures, points, policy, now))
            where capture.Kind is CaptureKind.Scheduled or CaptureKind.Manual
            from point in candidates.Where(point => point.CompletedAt <= capture.CompletedAt).Take(1)
            select new PointReference(point.Id, "base of later backups of volumes");
        return [.. bases.Distinct()];
    }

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
            .Where(capture => capture.Kind == CaptureKind.Scheduled)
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
