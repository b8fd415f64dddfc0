using Dr.Proofs;
using Dr.Retention;

namespace Dr.Core.Tests.Retention;

public sealed class PruneLimitTests
{
    [Fact]
    public void After_a_clock_ran_ahead_only_points_added_since_the_last_prune_count_as_new()
    {
        var now = new DateTimeOffset(2026, 11, 22, 4, 0, 0, TimeSpan.Zero);
        var ahead = Histories.Point(now.AddYears(1));
        // the following ids sort after that one, within seconds
        var nights = Enumerable
            .Range(0, 30)
            .Select(night => new PointFacts(
                Histories.Id(ahead.StartedAt.AddSeconds(30 - night)),
                now.AddDays(-night),
                PointState.Stored
            ));
        var facts = Histories.Facts([.. nights, ahead]);

        var plan = RetentionPlanner.Plan(Histories.Cluster, new RetentionPolicy(), facts, now);

        Assert.Equal(7 + 7, PruneLimit.Of(plan, now.AddDays(-7)));
    }
}
