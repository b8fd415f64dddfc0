using Dr.Manifests;
using Dr.Sources.Volumes.Timelines;

namespace Dr.Sources.Volumes.Tests.Timelines;

public sealed class ReplacedClusterTests
{
    [Fact]
    public void The_last_state_of_a_replaced_cluster_is_its_newest_capture()
    {
        var site = Replaced();
        var listing = site.Primary.List();
        var timeline = site.Primary.TimelinesOf(listing)[0];

        var claims = new ClaimLives(timeline).NotRestoredOf(listing.Replaced.Single());
        var hint = site.OverviewOf(site.Primary).Applications[0].Findings.Single().Hint;

        Assert.Equal([12, 12], claims.Select(claim => claim.CapturedAt.Hour));
        Assert.Contains(" --data-only`", hint, StringComparison.Ordinal);
    }

    [Fact]
    public void A_cluster_is_replaced_even_if_the_backups_of_the_next_have_not_seen_it()
    {
        var points = Replaced().Primary.Points.Select(point => point.Manifest).ToList();
        points[0] = points[0] with { Lives = [points[0].Lives![^1]] };

        var lives = ClusterLives.Of(points.Select(manifest => new RecoveryPoint(manifest, "{}"u8)));

        Assert.Equal([("old", true), ("new", false)], lives.Select(life => (life.Uid, life.IsAwaited)));
    }

    [Fact]
    public void A_cluster_that_is_back_replaces_the_one_that_had_taken_its_place()
    {
        var site = Replaced();

        var lives = ClusterLives.After(
            site.Primary.Points[0].Manifest.Lives!,
            "old",
            SimulatedStore.IdAt(site.Now),
            site.Now
        );

        Assert.Equal([("new", true), ("old", false)], lives.Select(life => (life.Uid, life.IsAwaited)));
    }

    private static SimulatedSite Replaced()
    {
        var site = new SimulatedSite(1, healthy: 0, size: 1);
        while (site.Day < SimulatedSite.ReplacedOnDay)
        {
            site.RunDay();
        }
        return site;
    }
}
