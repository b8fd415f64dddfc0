using Dr.Catalogs;
using Dr.Errors;
using Dr.Retention;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Retention;

/// <summary>Points that are held before or during a prune.</summary>
public sealed class HeldPointTests : IDisposable
{
    private static readonly TimeSpan s_generous = TimeSpan.FromMinutes(2);
    private readonly PointFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_held_point_stays_until_it_is_released()
    {
        var points = await _fixture.NightsAsync(2);
        await _fixture.Holds().HoldAsync(points[0].Id, "the auditor asked", "kim", Cancellation);

        var held = await _fixture.PruneAsync();
        var ended = await _fixture.Holds().ReleaseAsync(points[0].Id, "done", "kim", Cancellation);
        var released = await _fixture.PruneAsync();

        Assert.Empty(held.Removed);
        Assert.Equal("the auditor asked", Assert.Single(ended).Because);
        Assert.Equal([points[0].Id], released.Removed);
        Assert.Equal([points[1].Id], await _fixture.IdsAsync());
    }

    [Fact]
    public async Task A_hold_that_no_trusted_key_signed_keeps_the_point_and_such_a_release_does_not_end_one()
    {
        var points = await _fixture.NightsAsync(3);
        await _fixture.Holds().HoldAsync(points[0].Id, "the auditor asked", "kim", Cancellation);
        var later = _fixture.Clock.GetUtcNow().AddMinutes(1);
        await _fixture.Store.PutAsync(
            _fixture.Layout.Hold(points[0].Id, later, "released").ToString(),
            [1],
            Cancellation
        );
        await _fixture.Store.PutAsync(_fixture.Layout.Hold(points[1].Id, later, "held").ToString(), [1], Cancellation);

        Assert.Empty((await _fixture.PruneAsync()).Removed);

        await _fixture.Holds().ReleaseAsync(points[1].Id, "nobody knows of it", "kim", Cancellation);
        var plan = await _fixture.Pruner(Nights.NewestAlone).PlanAsync(Cancellation);
        Assert.Equal([points[1].Id], plan.Going.Select(decision => decision.Id));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_hold_that_came_too_late_is_reported(bool isLeaseUnread)
    {
        var points = await _fixture.NightsAsync(2);
        var (prune, gate) = Stalled();
        var faults = new FaultScript();
        if (isLeaseUnread)
        {
            faults.On(StoreVerb.Open, about: "leases/").Fail();
        }

        var holds = _fixture.Holds(new FaultyObjectStore(_fixture.Store, faults));
        var hold = holds.HoldAsync(points[0].Id, "wait", "kim", Cancellation);
        Assert.False(hold.IsCompleted);
        gate.SetResult();
        await prune;
        await Waiting.UntilAsync(
            "the hold sees that the prune has ended",
            s_generous,
            _ =>
            {
                _fixture.Clock.Advance(TimeSpan.FromSeconds(1));
                return Task.FromResult(hold.IsCompleted);
            },
            Cancellation
        );

        Assert.Equal(ErrorCode.NoSuchPoint, (await Assert.ThrowsAsync<DrException>(() => hold)).Code);
    }

    [Fact]
    public async Task A_point_that_is_held_during_a_prune_stays()
    {
        var points = await _fixture.NightsAsync(3);
        var (prune, gate) = Stalled();

        var hold = Histories.Hold(points[0].Id);
        await new HoldLog(_fixture.Layout, []).AppendAsync(_fixture.Store, hold, _fixture.SigningKey, Cancellation);
        gate.SetResult();

        Assert.Equal([points[1].Id], (await prune).Removed);
        Assert.Equal([points[0].Id, points[2].Id], await _fixture.IdsAsync());
    }

    /// <summary>A prune that has made its plan and waits at its first delete until the gate opens.</summary>
    private (Task<PruneReport> Prune, TaskCompletionSource Gate) Stalled()
    {
        var (faults, gate) = (new FaultScript(), new TaskCompletionSource());
        faults.On(StoreVerb.Delete, 1, "manifest.json").HoldUntil(gate.Task);
        return (_fixture.PruneAsync(faults), gate);
    }
}
