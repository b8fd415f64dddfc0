using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Tests;

public sealed class CapturePaceTests
{
    private static readonly DateTimeOffset s_night = new(2027, 1, 1, 2, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(6, 1024, 1, null)]
    [InlineData(25, 0, 5, "takes 25 min")]
    [InlineData(1, 3000, 3, "rewritten")]
    [InlineData(600, 0, 12, "takes")]
    public void The_second_expensive_capture_sets_the_interval_and_a_cheap_one_ends_it(
        int minutes,
        long mebibytes,
        int hours,
        string? reason
    )
    {
        var first = CapturePace.After(null, TimeSpan.FromMinutes(minutes), mebibytes << 20);
        var second = CapturePace.After(first, TimeSpan.FromMinutes(minutes), mebibytes << 20);
        var cheap = CapturePace.After(second, TimeSpan.FromSeconds(5), 0);

        Assert.Equal((1, hours, 1), (first.Hours, second.Hours, cheap.Hours));
        Assert.Contains(reason ?? "", second.DescribeCost(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 0, true)]
    [InlineData(3, 2, false)]
    [InlineData(3, 3, true)]
    [InlineData(12, 11, false)]
    [InlineData(12, 12, true)]
    [InlineData(12, -48, true)]
    public void A_capture_is_due_after_its_interval_and_after_one_that_is_dated_in_the_future(
        int hours,
        int hoursLater,
        bool expected
    )
    {
        var start = s_night.AddSeconds(5);
        var last = new CaptureEntry("shop", default, start, start.AddMinutes(30), CaptureKind.Scheduled, "");

        Assert.Equal(expected, new CapturePace(0, 0, hours).IsDue(last, s_night.AddHours(hoursLater)));
    }
}
