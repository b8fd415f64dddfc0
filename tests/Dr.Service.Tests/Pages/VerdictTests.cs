using Dr.Catalogs;
using Dr.Protection;
using Dr.Service.Pages;
using Dr.Service.Status;
using Dr.Testing.Points;

namespace Dr.Service.Tests.Pages;

public sealed class VerdictTests
{
    private static readonly DateTimeOffset s_now = new(2026, 11, 22, 10, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Where_no_cluster_is_protected_the_first_line_does_not_say_that_some_are()
    {
        var verdict = Verdict.Of([WithoutPoints("production"), WithoutPoints("staging")]);

        Assert.Equal("Not protected.", verdict.Answer);
        Assert.Equal("No point of production and staging is proven to restore.", verdict.Detail);
    }

    [Theory]
    [InlineData(false, "Yes.")]
    [InlineData(true, "Only if this machine does.")]
    public async Task The_answer_is_yes_only_with_a_store_on_another_machine(bool isOnlyHere, string answer)
    {
        using var points = new PointFixture();
        await points.ProveAsync(await points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1]))));
        var listing = await points.Catalog.ListAsync(TestContext.Current.CancellationToken);
        var seen = ClusterProtection.Of(points.Layout.Cluster, listing, [], Objective.Default, s_now);

        var verdict = Verdict.Of([
            WithoutPoints("production") with
            {
                Protection = seen with { IsOnlyOnThisMachine = isOnlyHere },
            },
        ]);

        Assert.Equal(answer, verdict.Answer);
    }

    private static ClusterStatus WithoutPoints(string name)
    {
        var cluster = ClusterName.Parse(name);
        return new ClusterStatus
        {
            Name = cluster,
            At = s_now,
            Protection = ClusterProtection.Of(cluster, new CatalogListing([], [], []), [], Objective.Default, s_now),
            WhyUnknown = null,
            Nights = [],
            Running = [],
            Drills = [],
            Next = [],
            Pause = null,
        };
    }
}
