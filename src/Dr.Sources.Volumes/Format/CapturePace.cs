using Dr.Infrastructure.Wording;

namespace Dr.Sources.Volumes.Format;

/// <summary>What the last capture of <c>schedule.volumes</c> has cost, and how often <c>auto</c> therefore takes one. Pure.</summary>
/// <param name="Seconds">How long it took.</param>
/// <param name="RewrittenBytes">What it stored beyond the growth of the volumes. New data costs the same at any interval.</param>
/// <param name="Hours">Between two captures.</param>
public sealed record CapturePace(long Seconds, long RewrittenBytes, int Hours)
{
    // One capture between two nights shows when they have become cheap again.
    private const int MaxHours = 12;

    // A namespace is being captured for a tenth of the time at most.
    private const double SecondsPerHour = 360;

    // The default retention then keeps about 50 GiB for it.
    private const double BytesPerHour = 1 << 30;

    private double HoursForTime => Seconds / SecondsPerHour;

    private double HoursForBytes => RewrittenBytes / BytesPerHour;

    private int NeededHours => (int)Math.Clamp(Math.Ceiling(Math.Max(HoursForTime, HoursForBytes)), 1, MaxHours);

    /// <summary>A single expensive capture, such as that of an import, does not slow the next ones down.</summary>
    /// <param name="previous">Null if there is none.</param>
    public static CapturePace After(CapturePace? previous, TimeSpan duration, long rewrittenBytes)
    {
        var own = new CapturePace((long)duration.TotalSeconds, rewrittenBytes, 1);
        return own with { Hours = Math.Min(own.NeededHours, previous?.NeededHours ?? 1) };
    }

    /// <param name="last">The newest capture that has not failed.</param>
    /// <param name="hour">A due time of the hourly schedule.</param>
    public bool IsDue(CaptureEntry last, DateTimeOffset hour) =>
        Hours == 1 || !last.IsSince(hour.AddHours(1 - Hours), hour);

    /// <summary>Why it is not hourly.</summary>
    public string DescribeCost() =>
        HoursForTime >= HoursForBytes
            ? $"a backup takes {HumanText.Rough(TimeSpan.FromSeconds(Seconds))}"
            : $"a backup stores {HumanText.Size(RewrittenBytes)} of rewritten data";
}
