using Dr.Proofs;
using Dr.Retention;

namespace Dr.Core.Tests.Retention;

/// <summary>Four years of nights, pruned every night, compared with an independent calendar-based count.</summary>
public sealed class RetentionOverYearsTests
{
    private static readonly TimeZoneInfo s_berlin = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");

    [Theory]
    [InlineData(1, 2, 30)]
    [InlineData(2, 0, 10)]
    [InlineData(3, 23, 50)]
    public void Retention_is_exact_to_the_point(int seed, int hour, int minute)
    {
        var policy = new RetentionPolicy { TimeZone = s_berlin };
        var random = new Random(seed);
        var all = new List<Noted>();
        IReadOnlyList<PointFacts> stored = [];
        for (var day = new DateOnly(2023, 1, 1); day < new DateOnly(2027, 1, 15); day = day.AddDays(1))
        {
            var tonight = Night(day, new TimeOnly(hour, minute), random).ToList();
            all.AddRange(tonight);
            stored = [.. tonight.Select(night => night.Point).Reverse(), .. stored];
            var now = Utc(day, new TimeOnly(23, 59));
            var plan = RetentionPlanner.Plan(Histories.Cluster, policy, Histories.Facts(stored), now);
            stored = [.. stored.Where(point => plan.Of(point.Id).Stays)];

            if (day.Day is 1 or 15 || day.DayOfYear % 50 == 0)
            {
                Assert.Equal(CalendarCount.Of(all, policy), stored.Select(point => point.Id).Reverse());
            }
        }

        Assert.InRange(stored.Count, 30, 2 * (3 + 14 + 8 + 12 + 3));
    }

    // One night in eight has no point; some have a second one before it, by hand; proofs fail, or do not run.
    private static IEnumerable<Noted> Night(DateOnly day, TimeOnly time, Random random)
    {
        var chance = random.Next(24);
        if (chance is 3 or 4 && time.Hour > 1)
        {
            yield return Note(day, time.AddMinutes(-90), random);
        }

        if (chance > 2)
        {
            yield return Note(day, time, random);
        }
    }

    private static Noted Note(DateOnly day, TimeOnly time, Random random)
    {
        PointState[] states = [PointState.Suspect, PointState.Stored, PointState.Verified, PointState.Proven];
        return new Noted(day, Histories.Point(Utc(day, time), states[Math.Min(3, random.Next(9))]));
    }

    // 02:30 does not exist on one night of the year: then the schedule fires an hour later.
    private static DateTimeOffset Utc(DateOnly day, TimeOnly time)
    {
        var local = day.ToDateTime(time);
        local = s_berlin.IsInvalidTime(local) ? local.AddHours(1) : local;
        return new DateTimeOffset(local, s_berlin.GetUtcOffset(local)).ToUniversalTime();
    }
}
