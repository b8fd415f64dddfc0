using Dr.Schedules;
using Quartz;

namespace Dr.Service.Scheduling;

/// <summary>The due times of one cron expression for one cluster.</summary>
/// <remarks>
/// A time that daylight saving skips is due after the clock change, and a repeated time is due at its first occurrence.
/// Only expressions of the form "every few minutes" continue through both.
/// </remarks>
internal sealed class CronTimes
{
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);
    private readonly TimeSpan _shift;

    private CronTimes(CronExpression expression, TimeSpan shift) => (Expression, _shift) = (expression, shift);

    /// <summary>When the trigger fires, before the cluster's jitter is added.</summary>
    public CronExpression Expression { get; }

    public static CronTimes? Of(CronText? text, SchedulePolicy policy, ClusterName cluster) =>
        text is null
            ? null
            : new CronTimes(
                CronExpression
                    .Parse(text.Text, text.IsUnix ? CronFormat.Unix : CronFormat.Quartz)
                    .WithTimeZone(policy.TimeZone),
                policy.ShiftOf(cluster)
            );

    /// <summary>The latest due time that is not in the future; null if there is none.</summary>
    public DateTimeOffset? Last(DateTimeOffset now) => LastFiring(now - _shift) + _shift;

    /// <summary>The due time of the latest firing. The jitter may put it in the future.</summary>
    public DateTimeOffset? Started(DateTimeOffset now) => LastFiring(now) + _shift;

    /// <summary>Null if there is no future time.</summary>
    public DateTimeOffset? Next(DateTimeOffset now) => Expression.GetNextValidTimeAfter(now - _shift) + _shift;

    /// <summary>The number of due times in the interval, excluding its start and including its end.</summary>
    public int CountBetween(DateTimeOffset after, DateTimeOffset until)
    {
        // Bounds the loop for a schedule of every minute after a year of downtime.
        const int Enough = 1000;
        var count = 0;
        for (var time = Next(after); time <= until && count < Enough; time = Next(time.Value))
        {
            count++;
        }

        return count;
    }

    // Searching backwards also finds the repeated 02:30 at the end of daylight saving, when nothing fires.
    // The backward search therefore only gives a starting point for the forward search.
    private DateTimeOffset? LastFiring(DateTimeOffset now)
    {
        var newest = Expression.GetPreviousValidTimeBefore(now + s_second);
        var time = newest is { } found ? Expression.GetPreviousValidTimeBefore(found) ?? newest : null;
        while (time is { } before && Expression.GetNextValidTimeAfter(before) is { } next && next <= now)
        {
            time = next;
        }

        return time;
    }
}
