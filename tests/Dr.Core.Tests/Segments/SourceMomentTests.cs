using Dr.Core.Tests.Catalogs;
using Dr.Segments;
using Dr.Testing.Points;

namespace Dr.Core.Tests.Segments;

public sealed class SourceMomentTests
{
    [Fact]
    public async Task Now_is_not_reached_if_newer_changes_start_from_a_point_that_the_store_lacks()
    {
        using var points = new PointFixture();
        var (stored, lacking) = (await points.NextAsync(), await points.NextAsync());
        var chain = new SegmentChainWriter(points);
        await chain.AppendAsync(1);

        Assert.Null(ShortfallWith(stored.Id));
        Assert.Contains($"{lacking.Id}", ShortfallWith(lacking.Id), StringComparison.Ordinal);

        string? ShortfallWith(RecoveryPointId start)
        {
            var ends = new Dictionary<string, SegmentHeader> { ["etcd"] = chain.Last! with { Chain = start } };
            return SourceMoment.ForNow("etcd", stored, chain.Last.Since, ends, stored).Shortfall;
        }
    }
}
