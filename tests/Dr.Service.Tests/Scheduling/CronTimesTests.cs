using Dr.Schedules;
using Dr.Service.Scheduling;

namespace Dr.Service.Tests.Scheduling;

/// <summary>What an expression means on unusual nights.</summary>
public sealed class CronTimesTests
{
    private static readonly SchedulePolicy s_berlin = new()
    {
        TimeZone = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin"),
    };

    [Fact]
    public void Half_past_two_is_due_exactly_once_on_both_daylight_saving_nights()
    {
        var times = Times("30 2 * * *");

        // 28 March 2027: after 01:59:59 comes 03:00, which is 01:00 UTC
        Assert.Equal(Utc(3, 28, 1, 0), times.Next(Utc(3, 27, 12, 0)));
        Assert.Equal(Utc(3, 29, 0, 30), times.Next(Utc(3, 28, 1, 0)));
        // 31 October 2027: after 02:59:59 comes 02:00 again
        Assert.Equal(Utc(10, 31, 0, 30), times.Next(Utc(10, 30, 12, 0)));
        Assert.Equal(Utc(11, 1, 1, 30), times.Next(Utc(10, 31, 0, 30)));
        Assert.Equal(365, times.CountBetween(Utc(1, 1, 0, 0), Utc(1, 1, 0, 0).AddYears(1)));
    }

    [Fact]
    public void The_previous_occurrence_is_found_from_every_minute_of_daylight_saving_nights()
    {
        var times = Times("30 2 * * *");
        foreach (var (from, due, next) in new[] { (Utc(3, 28, 0, 0), 60, 1470), (Utc(10, 31, 0, 0), 30, 1530) })
        {
            for (var minute = due; minute < next; minute += 10)
            {
                Assert.Equal(from.AddMinutes(due), times.Last(from.AddMinutes(minute)));
            }

            Assert.Equal(from.AddMinutes(next), times.Last(from.AddMinutes(next)));
        }
    }

    [Fact]
    public void A_leap_day_can_be_scheduled()
    {
        Assert.Equal(
            new DateTimeOffset(2028, 2, 29, 1, 0, 0, TimeSpan.Zero),
            Times("0 2 29 2 *").Next(Utc(3, 1, 0, 0))
        );
        Assert.Equal(366, Times("0 2 * * *").CountBetween(Utc(1, 1, 0, 0).AddYears(1), Utc(1, 1, 0, 0).AddYears(2)));
    }

    [Fact]
    public void Clusters_are_spread_over_the_jitter_each_with_a_stable_offset()
    {
        var policy = SchedulePolicy.Default with { Jitter = TimeSpan.FromHours(2) };
        var two = Utc(5, 1, 2, 0);
        var started = Enumerable.Range(0, 200).Select(number => FirstAfterTwo($"cluster-{number}")).ToList();

        Assert.All(started, time => Assert.InRange(time, two, two.AddHours(2).AddSeconds(-1)));
        // 50 per half hour if spread evenly
        Assert.All(
            started.GroupBy(time => (int)((time - two).TotalMinutes / 30)),
            part => Assert.InRange(part.Count(), 25, 75)
        );
        Assert.Equal(started[7], FirstAfterTwo("cluster-7"));

        DateTimeOffset FirstAfterTwo(string name)
        {
            var times = CronTimes.Of(policy.Backup, policy, ClusterName.Parse(name))!;
            var next = times.Next(two.AddSeconds(-1))!.Value;
            Assert.Equal(next, times.Started(two));
            Assert.Equal(next, times.Last(next));
            Assert.Equal(next.AddDays(-1), times.Last(next.AddSeconds(-1)));
            return next;
        }
    }

    /// <summary>dr.yaml is validated without Quartz, so Quartz must accept every expression that passes.</summary>
    [Fact]
    public void The_scheduler_parses_every_expression_that_dr_yaml_accepts()
    {
        string[] numbers = ["*", "*/2", "1", "1-3", "1,3", "2-6/2", "3/2", "*/3,2", "1,*/5", "002"];
        string[] months = [.. numbers, "JAN", "feb-Apr", "1,DEC"];
        string[] daysOfMonth = ["?", "L", "LW", "L-3", "15W", "31W"];
        string[] daysOfWeek = [.. numbers, "MON", "mon-FRI", "SUN,3"];
        string[] daysOfWeekOfQuartz = ["?", "FRIL", "6L", "TUE#2", "3#5"];
        var texts = new[]
        {
            numbers.SelectMany(_ => numbers, (minute, hour) => $"{minute} {hour} * * *"),
            months.SelectMany(_ => daysOfWeek, (month, day) => $"0 2 * {month} {day}"),
            numbers.Select(day => $"0 2 {day} * *"),
            numbers.SelectMany(_ => numbers, (second, hour) => $"{second} 0 {hour} * * ?"),
            [.. numbers.Concat(daysOfMonth).Select(day => $"0 0 2 {day} * ?")],
            months.SelectMany(_ => daysOfWeek.Concat(daysOfWeekOfQuartz), (month, day) => $"0 0 2 ? {month} {day}"),
        }.SelectMany(some => some);

        foreach (var text in texts.Where(text => text != "0 0 2 ? * ?" && !text.StartsWith("0 0 2 ? * * ?")))
        {
            Assert.NotNull(Times(text).Next(Utc(1, 1, 0, 0)));
        }
    }

    private static CronTimes Times(string text) =>
        CronTimes.Of(CronText.Parse(text), s_berlin, ClusterName.Parse("production"))!;

    private static DateTimeOffset Utc(int month, int day, int hour, int minute) =>
        new(2027, month, day, hour, minute, 0, TimeSpan.Zero);
}
