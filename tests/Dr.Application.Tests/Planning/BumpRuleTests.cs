using Dr.Modules.Topology;
using Dr.Sources.Etcd.Planning;

namespace Dr.Application.Tests.Planning;

public sealed class BumpRuleTests
{
    [Fact]
    public void The_bump_is_ten_times_what_was_written_since_the_capture()
    {
        var (revisions, why) = Decide(writesPerSecond: 100, age: TimeSpan.FromHours(5));

        Assert.Equal(10 * 100 * 5 * 3600, revisions);
        Assert.Contains("10 × 100 writes a second × 18000 s", why, StringComparison.Ordinal);
    }

    [Fact]
    public void The_bump_exceeds_a_revision_that_clients_saw_in_a_later_cluster()
    {
        var source = Plans.Source with { Revision = 5_000, WritesPerSecond = 1, CapturedAt = null };
        var seen = 5_000 + (3 * BumpRule.WhenUnknown);

        var (revisions, why) = BumpRule.Decide(source, DateTimeOffset.UnixEpoch, seen);

        Assert.Equal(seen + BumpRule.Least, source.Revision + revisions);
        Assert.Contains("clients have seen revision 3,000,005,000", why, StringComparison.Ordinal);
        Assert.Equal(BumpRule.WhenUnknown, BumpRule.Decide(source, DateTimeOffset.UnixEpoch, 6_000).Revisions);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.5)]
    public void A_quiet_cluster_is_still_bumped_by_a_million(double rate) =>
        Assert.Equal(BumpRule.Least, Decide(rate, TimeSpan.FromHours(1)).Revisions);

    [Theory]
    [InlineData(1e9, 3650)]
    [InlineData(double.MaxValue, 1)]
    [InlineData(double.PositiveInfinity, 1)]
    public void A_bump_leaves_nearly_all_of_the_64_bits_free(double rate, int days)
    {
        var (revisions, why) = Decide(rate, TimeSpan.FromDays(days));

        Assert.Equal(BumpRule.Most, revisions);
        Assert.True(long.MaxValue / revisions > 9000);
        Assert.Contains("64 bits", why, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_recorded_rate_or_time_the_bump_follows_and_cites_the_advice_of_etcd()
    {
        foreach (
            var source in (EtcdSourceFacts[])
                [Plans.Source with { WritesPerSecond = null }, Plans.Source with { CapturedAt = null }]
        )
        {
            var (revisions, why) = BumpRule.Decide(source, Plans.Now);

            Assert.Equal(1_000_000_000, revisions);
            Assert.Contains("not recorded", why, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_point_dated_in_the_future_is_not_assumed_to_be_recent()
    {
        var (revisions, why) = Decide(writesPerSecond: 100, age: TimeSpan.FromMinutes(-1));

        Assert.Equal(BumpRule.WhenUnknown, revisions);
        Assert.Contains("clock", why, StringComparison.Ordinal);
    }

    private static (long Revisions, string Why) Decide(double writesPerSecond, TimeSpan age) =>
        BumpRule.Decide(
            Plans.Source with
            {
                WritesPerSecond = writesPerSecond,
                CapturedAt = Plans.Now - age,
            },
            Plans.Now
        );
}
