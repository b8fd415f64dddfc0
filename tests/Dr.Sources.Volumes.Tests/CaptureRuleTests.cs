using Dr.Retention;
using Dr.Service.Backups;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Timelines;

namespace Dr.Sources.Volumes.Tests;

public sealed class CaptureRuleTests
{
    private static readonly DateTimeOffset s_night = new(2026, 11, 22, 2, 0, 0, TimeSpan.Zero);

    [Fact]
    public void One_scheduled_capture_is_kept_for_each_hour_and_no_manual_one_is_displaced()
    {
        CaptureEntry[] captures =
        [
            Entry(-5),
            Entry(-20),
            Entry(-30, CaptureKind.Manual),
            Entry(-65, CaptureKind.Failed),
            Entry(-70),
            Entry(-80, CaptureKind.Point),
            Entry(-130),
            Entry(-1400, CaptureKind.Manual),
            Entry(-1500, CaptureKind.Manual),
        ];

        var expired = CaptureRetention.Expired(
            captures,
            new RetentionPolicy { Hourly = 2, Daily = 1 },
            s_night,
            isInPoint: true
        );

        Assert.Equal(
            [-5, -30, -70, -1400],
            captures.Except(expired).Select(entry => (int)(entry.StartedAt - s_night).TotalMinutes)
        );
    }

    [Theory]
    [InlineData(-600, true, false)]
    [InlineData(-600, false, true)]
    [InlineData(-60, false, false)]
    public void The_newest_capture_expires_only_after_its_namespace_is_gone(
        int minutes,
        bool isInPoint,
        bool expires
    ) =>
        Assert.Equal(
            expires,
            CaptureRetention
                .Expired([Entry(minutes, CaptureKind.Point)], new RetentionPolicy { Hourly = 2 }, s_night, isInPoint)
                .Any()
        );

    [Theory]
    [InlineData(true, 5, false)]
    [InlineData(true, 6, true)]
    [InlineData(false, 600, false)]
    public void A_slow_namespace_gets_one_quiet_minute_and_causes_no_further_points(
        bool isInterim,
        int minute,
        bool needsPoint
    )
    {
        CaptureEntry[] stored = [Entry(5), Entry(-1) with { Namespace = "slow" }];

        var due = DueCaptures.Of(
            Point(["shop", "slow"], []),
            isInterim ? s_night : null,
            stored.ToLookup(entry => entry.Namespace),
            s_night.AddMinutes(minute)
        );

        Assert.Equal(("slow", needsPoint), (Assert.Single(due.Namespaces), due.NeedsPoint));
    }

    [Theory]
    [InlineData(CaptureKind.Failed, 5, false)]
    [InlineData(CaptureKind.Point, 5, true)]
    [InlineData(CaptureKind.Point, 5000, false)]
    public void A_failed_namespace_is_retried_and_only_its_success_causes_a_point(
        CaptureKind kind,
        int minute,
        bool isDone
    )
    {
        var due = DueCaptures.Of(
            Point([], ["shop"]),
            null,
            new[] { Entry(minute, kind) }.ToLookup(entry => entry.Namespace),
            s_night.AddHours(1)
        );

        Assert.Equal((isDone, isDone), (due.Namespaces.Count == 0, due.NeedsPoint));
    }

    private static PointCaptures Point(string[] pending, string[] failed) =>
        new(s_night, new Dictionary<string, RecoveryPointId>(), pending, failed);

    private static CaptureEntry Entry(int minutes, CaptureKind kind = CaptureKind.Scheduled) =>
        new("shop", default, s_night.AddMinutes(minutes), s_night.AddMinutes(minutes), kind, "");
}
