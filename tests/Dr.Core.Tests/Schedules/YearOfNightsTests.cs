using Dr.Core.Tests.Retention;
using Dr.Proofs;
using Dr.Retention;
using Dr.Schedules;
using Dr.Testing;

namespace Dr.Core.Tests.Schedules;

/// <summary>A year of nights on a simulated clock: what is due, what is created, and what may be removed.</summary>
/// <remarks>
/// No service or queue runs here. One service runs a night of 200 real clusters in <c>ManyClustersTests</c>, and a year of
/// nights of four in <c>bench/run.sh service</c>. Clusters are tested in parallel: a year of them keeps one CPU busy for a minute.
/// </remarks>
public sealed class YearOfNightsTests
{
    private static readonly DateTimeOffset s_begin = new(2027, 6, 1, 2, 0, 0, TimeSpan.Zero);

    // when the retention rules of the real clusters become stricter
    private static readonly DateTimeOffset s_stricter = s_begin.AddDays(330);
    private static readonly SchedulePolicy s_schedule = SchedulePolicy.Default with { Jitter = TimeSpan.FromHours(3) };
    private static readonly DueJob s_nothing = new(null, null, null);

    /// <summary>
    /// The rules alone. The number of each cluster is its seed. In one poll in eight the cluster does not respond. Of eight checks
    /// of a point, one cannot run and one finds damage.
    /// </summary>
    [Theory]
    [InlineData(16)]
    [InlineData(200, Traits = [Tier.Name, Tier.Slow])]
    public void Every_night_gets_one_good_point_if_possible_and_retention_is_exact_despite_failures(int clusters) =>
        Parallel.For(0, clusters, KeepsTheRulesForAYear);

    /// <summary>The same rules with all their effects, see <see cref="UnattendedCluster"/>, for the first of the clusters.</summary>
    /// <remarks>With <c>DR_WHOLE_YEAR=1</c> for 200 of them.</remarks>
    [Theory]
    [InlineData(1)]
    [InlineData(12, Traits = [Tier.Name, Tier.Slow])]
    public Task Signed_points_of_a_year_are_made_once_a_night_and_kept_exactly_as_long_as_required(int clusters) =>
        Parallel.ForAsync(
            0,
            Environment.GetEnvironmentVariable("DR_WHOLE_YEAR") == "1" ? 200 : clusters,
            (number, _) => WorksForAYearAsync(number)
        );

    private static void KeepsTheRulesForAYear(int number)
    {
        var (store, random) = (new SimulatedStore(NameOf(number)), new Random(number));
        var retention = RetentionOf(number);
        var nights = new HashSet<DateTimeOffset>();
        foreach (var inspection in CheckTimes().Where(inspection => !IsStoreAway(number, inspection)))
        {
            var last = LastBackup(number, inspection);
            var answers = random.Next(8) > 0;
            if (answers)
            {
                nights.Add(last);
            }

            Work(store, retention, last, inspection, answers, random);
        }

        Assert.Equal(nights.Count, CountNights(number, store.Made));
        // a check that cannot run is retried at the next poll, so hardly any point is left without its proof
        Assert.InRange(store.Made.Count(IsUnproven), 0, 10);
    }

    private static async ValueTask WorksForAYearAsync(int number)
    {
        using var cluster = new UnattendedCluster(new Random(number));
        var retention = RetentionOf(number);
        foreach (var inspection in CheckTimes())
        {
            cluster.Retention = inspection < s_stricter ? retention : retention with { Daily = 0, Monthly = 0 };
            if (IsStoreAway(number, inspection))
            {
                await cluster.FailCheckAsync(inspection);
            }
            else
            {
                await cluster.InspectAsync(inspection, LastBackup(number, inspection));
            }
        }

        cluster.Faults.AssertAllExercised();
        // a night has four polls, and they hardly ever all fail
        Assert.InRange(CountNights(number, cluster.Made), 355, 366);
        Assert.InRange(cluster.Made.Count(IsUnproven), 0, 5);
        // then more points are due than one prune removes, and all are gone within four weeks. Other clusters have too few for that
        if (retention is { Daily: >= 6, Monthly: >= 6 })
        {
            Assert.InRange(cluster.PostponedAt ?? default, s_stricter, s_stricter.AddDays(28));
        }
    }

    private static ClusterName NameOf(int number) => ClusterName.Parse($"cluster-{number}");

    private static RetentionPolicy RetentionOf(int number) =>
        new()
        {
            AtLeast = 1 + (number % 3),
            Daily = number % 15,
            Weekly = number % 9,
            Monthly = number % 13,
        };

    /// <summary>Four a day, as if the service were started four times.</summary>
    private static IEnumerable<DateTimeOffset> CheckTimes() =>
        Enumerable.Range(0, 365 * 4).Select(number => s_begin.AddHours((6 * number) - 1));

    /// <summary>Every tenth cluster has no store for three nights.</summary>
    private static bool IsStoreAway(int number, DateTimeOffset inspection)
    {
        var gone = s_begin.AddDays(200).AddHours(-1);
        return number % 10 == 0 && inspection >= gone && inspection < gone.AddDays(3);
    }

    private static DateTimeOffset LastBackup(int number, DateTimeOffset now)
    {
        var first = s_begin + s_schedule.ShiftOf(NameOf(number));
        return first.AddDays(Math.Floor((now - first).TotalDays));
    }

    /// <summary>Counts the nights with a point. Each has one, or a second one after a damaged one.</summary>
    /// <param name="made">Oldest first.</param>
    private static int CountNights(int number, IEnumerable<PointFacts> made)
    {
        var nights = made.GroupBy(point => LastBackup(number, point.StartedAt)).ToList();
        Assert.All(
            nights,
            night => Assert.InRange(night.Count(), 1, night.First().State == PointState.Suspect ? 2 : 1)
        );
        return nights.Count;
    }

    private static bool IsUnproven(PointFacts point) => point.State is PointState.Stored or PointState.Verified;

    /// <summary>Runs due jobs until none is left or one fails. The next poll retries it.</summary>
    private static void Work(
        SimulatedStore store,
        RetentionPolicy retention,
        DateTimeOffset last,
        DateTimeOffset now,
        bool answers,
        Random random
    )
    {
        for (var due = Due(); due != s_nothing && (answers || due.Backup is null); due = Due())
        {
            now = now.AddMinutes(10);
            if (due.Backup is not null)
            {
                store.Backup(now);
                continue;
            }

            var luck = random.Next(8);
            if (luck == 0)
            {
                return;
            }

            // each is verified once, and then proven once
            var level = due.Verification is null ? ProofLevel.Proven : ProofLevel.Opened;
            Assert.DoesNotContain(store.Listing.Points[0].Proofs, proof => proof.Level >= level);
            store.Prove(level, now, passed: luck > 1);
            if (level == ProofLevel.Proven && luck > 1)
            {
                Prune(store, retention, now);
            }
        }

        DueJob Due() => DueJob.Of(store.Listing, s_schedule, last, null, now);
    }

    private static void Prune(SimulatedStore store, RetentionPolicy retention, DateTimeOffset now)
    {
        store.Prune(retention, now);
        var all = store.Made.Select(point => new Noted(DateOnly.FromDateTime(point.StartedAt.UtcDateTime), point));
        Assert.Equal(
            CalendarCount.Of([.. all], retention),
            store.Listing.Points.Select(entry => entry.Point.Id).Reverse()
        );
    }
}
