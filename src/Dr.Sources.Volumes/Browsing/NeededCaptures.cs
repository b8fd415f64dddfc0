using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Timelines;

namespace Dr.Sources.Volumes.Browsing;

/// <summary>The captures of a timeline that must be read to answer a question. Pure.</summary>
internal static class NeededCaptures
{
    /// <summary>The captures that show which claims exist, and the last state of those that are gone.</summary>
    public static IEnumerable<CaptureBackup> ForEndedLives(ApplicationTimeline timeline, RetentionContext retention)
    {
        // That state may be in any capture.
        if (new ClaimLives(timeline).Ended().Exists(retention.Keeps))
        {
            return timeline.Captures;
        }
        var ofReplaced = timeline.Captures.Where(capture =>
            retention.Clusters.Any(cluster => capture.CompletedAt < cluster.ReplacedAt)
        );
        // A claim that no point has seen shows only in a capture that has outlasted its age.
        var outlasted = retention.Now.AddHours(-retention.Policy.Hourly).AddDays(-2);
        var oldest = timeline.Captures.Where(capture =>
            capture.Entry.Kind != CaptureKind.Manual && capture.CompletedAt < outlasted
        );
        var needsNewest = timeline.CaptureAfterPoints is not null || timeline.Present?.HasApplication != true;
        return timeline.Captures.Take(needsNewest ? 1 : 0).Concat(oldest.TakeLast(1)).Concat(ofReplaced);
    }

    /// <summary>Those that can be restored by themselves, and the one that shows the present state.</summary>
    public static IEnumerable<CaptureBackup> OfferedAndNewest(ApplicationTimeline timeline) =>
        OfferedBackups.CapturesIn(timeline).Union(timeline.Captures.Take(1));
}
