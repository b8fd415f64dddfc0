using Dr.Core.Tests.Catalogs;
using Dr.Errors;
using Dr.Proofs;
using Dr.Testing.Points;
using Dr.Testing.Stores;
using Dr.Verification;

namespace Dr.Core.Tests.Retention;

/// <summary>A prune that is killed, overlaps with other runs, or has many points to remove.</summary>
public sealed class PrunerTests : IDisposable
{
    private readonly PointFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_prune_killed_after_any_delete_leaves_only_complete_points_and_the_next_run_finishes()
    {
        var deaths = 0;
        for (var finished = false; !finished; deaths++)
        {
            using var fixture = new PointFixture();
            var points = await fixture.NightsAsync(3);
            var mortal = new MortalObjectStore(fixture.Store, deaths);
            finished = await Record.ExceptionAsync(() => fixture.PruneAsync(mortal)) is null && !mortal.IsDead;

            var seen = await fixture.Catalog.ListAsync(Cancellation);
            Assert.Empty(seen.Findings);
            Assert.Equal(points[^1].Id, seen.Points[0].Point.Id);
            foreach (var entry in seen.Points)
            {
                Assert.True((await fixture.VerifyAsync(entry.Point, VerificationDepth.Stored)).Passed);
            }

            fixture.Clock.Advance(TimeSpan.FromMinutes(6)); // the dead run's lease
            await fixture.PruneAsync();
            Assert.Equal([points[^1].Id], await fixture.IdsAsync());
        }

        // two points, each with a manifest, a proof, their signatures and two artifacts
        Assert.InRange(deaths, 12, 30);
    }

    [Fact]
    public async Task Leftovers_of_a_suspect_point_after_a_killed_prune_are_not_mistaken_for_a_lost_manifest()
    {
        // a good point in its place would stay
        var policy = Nights.NewestAlone with
        {
            AtLeast = 2,
        };
        for (var deaths = 0; deaths < 10; deaths++)
        {
            using var fixture = new PointFixture();
            var points = await fixture.NightsAsync(4);
            foreach (var point in points.Take(3))
            {
                await fixture.ProveAsync(point, ProofLevel.Opened, passed: false);
                // read again on a machine without its key
                await fixture.ProveAsync(point, ProofLevel.Stored, passed: true);
            }

            var mortal = new MortalObjectStore(fixture.Store, deaths);
            await Assert.ThrowsAnyAsync<DrException>(() => fixture.Pruner(policy, mortal).RunAsync(9, Cancellation));
            fixture.Clock.Advance(TimeSpan.FromMinutes(6)); // the dead run's lease
            var report = await fixture.Pruner(policy).RunAsync(9, Cancellation);

            Assert.Empty(report.Findings);
            Assert.Equal(points.Skip(1).Select(point => point.Id), await fixture.IdsAsync());
        }
    }

    [Fact]
    public async Task Leftovers_of_a_dead_capture_are_removed_after_two_days_even_if_dated_in_the_future()
    {
        var id = Histories.Id(_fixture.Clock.GetUtcNow().AddYears(1));
        await _fixture.Store.PutAsync($"{_fixture.Layout.InPoint(id, "etcd/snapshot.db.zst.age")}", [1], Cancellation);

        _fixture.Clock.Advance(TimeSpan.FromHours(47));
        Assert.Empty((await _fixture.PruneAsync()).Removed);
        _fixture.Clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal([id], (await _fixture.PruneAsync()).Removed);
    }

    [Fact]
    public async Task Nothing_is_removed_while_another_run_holds_the_lease()
    {
        await _fixture.NightsAsync(2);
        await using var lease = await _fixture.Leases().AcquireAsync("backup", Cancellation);

        await Assert.ThrowsAsync<LeaseHeldException>(() => _fixture.PruneAsync());

        Assert.Equal(2, (await _fixture.IdsAsync()).Count);
    }

    [Fact]
    public async Task A_prune_whose_lease_expired_removes_no_further_point()
    {
        var points = await _fixture.NightsAsync(3);
        var (faults, gate) = (new FaultScript(), new TaskCompletionSource());
        foreach (var renewal in Enumerable.Range(2, 5))
        {
            faults.On(StoreVerb.Put, renewal, "leases/0").Fail();
        }

        faults.On(StoreVerb.Delete, 1, "manifest.json").HoldUntil(gate.Task);
        var run = _fixture.PruneAsync(faults);

        _fixture.Clock.Advance(TimeSpan.FromMinutes(2));
        _fixture.Clock.Advance(TimeSpan.FromMinutes(4));
        await using var other = await _fixture.Leases().AcquireAsync("backup of another", Cancellation);
        gate.SetResult();

        var lost = await Assert.ThrowsAsync<LeaseHeldException>(() => run);
        Assert.Contains("backup of another", lost.Message, StringComparison.Ordinal);
        Assert.Equal([points[0].Id, points[2].Id], await _fixture.IdsAsync());
    }

    [Fact]
    public async Task A_point_displaced_by_a_newly_proven_one_was_not_due_for_removal_earlier()
    {
        var old = await _fixture.NightsAsync(2);
        await _fixture.ProveAsync(old[0], ProofLevel.Proven, passed: true);
        _fixture.Clock.Advance(TimeSpan.FromDays(30));
        var yesterday = _fixture.Clock.GetUtcNow();
        await _fixture.ProveAsync(await _fixture.NextAsync(), ProofLevel.Proven, passed: true);
        var pruner = _fixture.Pruner(Nights.NewestAlone);

        Assert.Equal(2, (await pruner.PlanAsync(Cancellation)).PointsGoing);
        Assert.Equal(0, (await pruner.PlanAsync(yesterday, Cancellation)).PointsGoing);
    }

    [Fact]
    public async Task An_unattended_prune_removes_no_more_than_its_limit()
    {
        var points = await _fixture.NightsAsync(5);

        var report = await _fixture.Pruner(Nights.NewestAlone).RunAsync(2, Cancellation);

        Assert.Equal((2, 2), (report.Removed.Count, report.Postponed));
        Assert.Equal([points[0].Id, points[1].Id, points[4].Id], await _fixture.IdsAsync());
    }
}
