using System.Text;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Proving;
using Dr.Sources.Volumes.Transfers;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Sources.Volumes.Tests;

public sealed class ApplicationOrderTests
{
    private const long MiB = 1 << 20;

    private static readonly VolumeSnapshot[] s_site =
    [
        Volume("media/films", "a", 900),
        Volume("_/old", "a", 1),
        Volume("shop/db", "a", 20),
        Volume("shop/files", "b", 30),
        Volume("wiki/db", "a", 40),
    ];

    [Theory]
    [InlineData("", "wiki shop media _")]
    [InlineData("media gone shop", "media shop wiki _")]
    public void The_control_plane_waits_for_no_application_and_the_smallest_is_first_unless_the_inventory_has_an_order(
        string order,
        string expected
    )
    {
        var plan = Plan(order.Split(' '));

        var steps = RebuildSteps
            .For(plan, plan.RequiredVolumes)
            .Where(step => step.Action == RebuildSteps.Application)
            .ToList();

        Assert.Equal(expected.Split(' '), steps.Select(RebuildSteps.ApplicationOf));
        Assert.All(steps, step => Assert.Empty(step.HoldsUp));
        Assert.All(steps, step => Assert.Equal([RebuildSteps.Close, RebuildSteps.Pin], step.After));
    }

    [Fact]
    public void The_lowest_rank_that_waits_is_next_and_a_cancelled_turn_takes_no_place()
    {
        var queue = new RankedQueue(1);
        using RankedQueue.Turn running = queue.Join(9),
            last = queue.Join(5),
            cancelled = queue.Join(1),
            next = queue.Join(2);

        cancelled.Dispose();
        Assert.False(next.Started.IsCompleted);
        running.Dispose();

        Assert.Equal((true, false), (next.Started.IsCompleted, last.Started.IsCompleted));
    }

    [Fact]
    public async Task The_time_left_includes_the_applications_in_front_and_ignores_what_an_earlier_attempt_has_fetched()
    {
        var clock = new FakeTimeProvider();
        var transfers = new VolumeTransfers(Plan(), clock);
        var board = new ApplicationBoard(transfers, clock);
        board.Set("wiki", ApplicationBoard.Serving);
        board.Set("_", ApplicationBoard.Failed);
        board.Describe();
        await using var output = transfers[s_site[0]].OpenOutput();

        output.Write(Encoding.UTF8.GetBytes($$"""{"message_type":"status","bytes_skipped":{{400 * MiB}}}""" + "\n"));
        await transfers[s_site[0]].RunAsync(MiB, () => Task.CompletedTask, TestContext.Current.CancellationToken);
        output.Write(
            Encoding.UTF8.GetBytes(
                $$"""{"message_type":"status","bytes_skipped":{{400 * MiB}},"bytes_restored":{{100 * MiB}}}""" + "\n"
            )
        );
        clock.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal(
            "serving: wiki; NOT restored: _; waiting for data: shop (50.0 MiB left, about 5 s), media (400.0 MiB left, about 45 s)",
            board.Describe()
        );
    }

    [Fact]
    public async Task A_large_application_leaves_the_link_to_a_small_one_only_while_that_uses_it()
    {
        var clock = new FakeTimeProvider();
        var transfers = new VolumeTransfers(Plan(), clock);
        transfers[s_site[^1]].Observe([1]);

        var large = transfers[s_site[0]].RunAsync(MiB, () => Task.CompletedTask, TestContext.Current.CancellationToken);
        var similar = transfers[s_site[2]]
            .RunAsync(MiB, () => Task.CompletedTask, TestContext.Current.CancellationToken);

        Assert.Equal((false, true), (large.IsCompleted, similar.IsCompleted));
        clock.Advance(TimeSpan.FromSeconds(5));
        await large;
    }

    [Fact]
    public void The_prediction_shares_the_link_and_lets_the_nodes_work_side_by_side() =>
        Assert.Equal(
            [new("wiki", 41), new("shop", 92), new("media", 993), new("_", 995)],
            RestoreCosts.Schedule([.. s_site.Select(volume => new VolumeCost(volume, volume.Bytes, 1))], MiB)
        );

    private static VolumeSnapshot Volume(string name, string node, long mebibytes) =>
        PlanningTests.Snapshot(name.Replace('/', '-'), node) with
        {
            Name = name,
            Bytes = mebibytes * MiB,
        };

    private static RestorePlan Plan(params string[] order)
    {
        var inventory = new Inventory(
            ClusterName.Parse("prod"),
            [new("a", "192.0.2.1", HostEntry.OverSsh, "/dr"), new("b", "192.0.2.2", HostEntry.OverSsh, "/dr")]
        )
        {
            Volumes = new() { Order = order },
        };
        return RestorePlan.Begin(
            RunId.New(TimeProvider.System, new SystemRandomSource()),
            new(null),
            inventory,
            DateTimeOffset.UnixEpoch
        ) with
        {
            Volumes = VolumesPlanner.ForRebuild(inventory, s_site),
        };
    }
}
