using Dr.Errors;
using Dr.Pipelines.Age;
using Dr.Segments;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Segments;

public sealed class ReplayReachTests : IDisposable
{
    private readonly PointFixture _points = new();
    private readonly SegmentChainWriter _chain;
    private readonly CountingObjectStore _store;

    public ReplayReachTests() => (_chain, _store) = (new(_points), new(_points.Store));

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private SegmentReader Reader => new(_store, _points.Layout, [_points.SigningKey.Public]);

    public void Dispose() => _points.Dispose();

    // The point is taken after segment 5.
    [Theory]
    [InlineData(null, 12L, false)]
    [InlineData(3L, 12L, false)]
    [InlineData(12L, 11L, false)]
    [InlineData(9L, 8L, true)]
    [InlineData(6L, null, true)]
    public async Task A_replay_reaches_what_is_promised_and_fails_only_if_an_obstacle_is_named(
        long? lost,
        long? reached,
        bool isCutOff
    )
    {
        var start = await WriteAsync(5, 7);
        if (lost is { } number)
        {
            await _points.Store.DeleteAsync(_chain.Key(number), Cancellation);
        }

        var reach = await ReachAsync(start);

        Assert.Equal((reached, isCutOff), (reach.Last?.Number, reach.Obstacle is not null));
        if (isCutOff)
        {
            await Assert.ThrowsAsync<IntegrityException>(() => PlanAsync(start, new RestoreMoment()));
        }

        if (reach.Last is { } last)
        {
            var replay = await PlanAsync(start, new RestoreMoment(isCutOff ? last.Until : null));
            Assert.Equal((last.Until, last.To.Offset), (replay!.Reached, replay.End));
        }
    }

    [Fact]
    public async Task Changes_of_another_log_do_not_continue_a_point()
    {
        var start = await WriteAsync(2, 3);

        var reach = await ReachAsync(start with { Position = start.Position with { Log = "other" } });

        Assert.Null(reach.Last);
        Assert.NotNull(reach.Obstacle);
    }

    [Fact]
    public async Task An_empty_segment_ends_the_reach()
    {
        var start = await WriteAsync(2, 9);
        await _points.Store.DeleteAsync(_chain.Key(7), Cancellation);
        await _points.Store.PutAsync(_chain.Key(7), Stream.Null, Cancellation);

        Assert.Equal(6, (await ReachAsync(start)).Last!.Number);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public async Task The_reach_ends_where_the_recipients_were_replaced(int afterChangeBack)
    {
        var start = await WriteAsync(2, 9);
        using var next = Identity.New(_points.Random);
        _chain.Recipient = next.Recipient;
        await _chain.AppendAsync(20);
        _chain.Recipient = _points.Identity.Recipient;
        await _chain.AppendAsync(afterChangeBack);

        var reach = await ReachAsync(start);

        Assert.Equal((11, true), (reach.Last!.Number, reach.Obstacle!.NeedsIdentity));
        await Assert.ThrowsAsync<KeyException>(() => PlanAsync(start, new RestoreMoment()));
        Assert.NotNull(await PlanAsync(start, new RestoreMoment(reach.Last.Until)));
    }

    [Fact]
    public async Task A_long_chain_is_listed_from_the_point_on_and_a_hole_there_is_found()
    {
        var start = await WriteAsync(4_000, 2_200);
        _store.TakeCount();
        Assert.Equal(6_200, (await ReachAsync(start)).Last!.Number);
        // The first page, two headers to find the point, three pages, and both ends.
        Assert.Equal(8, _store.TakeCount());

        await _points.Store.DeleteAsync(_chain.Key(4_002), Cancellation);
        Assert.Equal(4_001, (await ReachAsync(start)).Last!.Number);
    }

    private async Task<ChainStart> WriteAsync(int before, int after)
    {
        await _chain.AppendAsync(before, number => number > before - 5);
        _points.Clock.Advance(TimeSpan.FromSeconds(1));
        var start = new ChainStart(await _points.PointAsync(), _chain.Last!.To);
        await _chain.AppendAsync(after, number => number < before + 10);
        return start;
    }

    private async Task<ReplayReach> ReachAsync(ChainStart start)
    {
        var chains = await Reader.ListSinceAsync("etcd", start.Point.StartedAt, Cancellation);
        HashSet<string> held = [$"{_points.Identity.Recipient}"];
        return ReplayReach.Of(await SegmentRun.ReadAsync(Reader, chains, held, Cancellation), start);
    }

    private async Task<ChangeReplay?> PlanAsync(ChainStart start, RestoreMoment moment) =>
        await new ReplayPlanner(Reader, [_points.Identity], () => new MemoryStream(), _points.Clock).PlanAsync(
            await Reader.OutlineAsync("etcd", Cancellation),
            start.Point,
            start.Position,
            moment,
            Cancellation
        );
}
