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
    private readonly PointLab _lab = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => _lab.Dispose();

    [Fact]
    public async Task A_prune_killed_after_any_delete_leaves_only_complete_points_and_the_next_run_finishes()
    {
        var deaths = 0;
        for (var finished = false; !finished; deaths++)
        {
            using var lab = new PointLab();
            var points = await lab.NightsAsync(3);
            var mortal = new MortalObjectStore(lab.Store, deaths);
            finished = await Record.ExceptionAsync(() => lab.PruneAsync(mortal)) is null && !mortal.IsDead;

            var seen = await lab.Catalog.ListAsync(Cancellation);
            Assert.Empty(seen.Findings);
            Assert.Equal(points[^1].Id, seen.Points[0].Point.Id);
            foreach (var entry in seen.Points)
            {
                Assert.True((await lab.VerifyAsync(entry.Point, VerificationDepth.Stored)).Passed);
            }

            lab.Clock.Advance(TimeSpan.FromMinutes(6)); // the dead run's lease
            await lab.PruneAsync();
            Assert.Equal([points[^1].Id], await lab.IdsAsync());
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
            using var lab = new PointLab();
            var points = await lab.NightsAsync(4);
            foreach (var point in points.Take(3))
            {
                await lab.ProveAsync(point, ProofLevel.Opened, passed: false);
                // read again on a machine without its key
                await lab.ProveAsync(point, ProofLevel.Stored, passed: true);
            }

            var mortal = new MortalObjectStore(lab.Store, deaths);
            await Assert.ThrowsAnyAsync<DrException>(() => lab.Pruner(policy, mortal).RunAsync(9, Cancellation));
            lab.Clock.Advance(TimeSpan.FromMinutes(6)); // the dead run's lease
            var report = await lab.Pruner(policy).RunAsync(9, Cancellation);

            Assert.Empty(report.Findings);
            Assert.Equal(points.Skip(1).Select(point => point.Id), await lab.IdsAsync());
        }
    }

    [Fact]
    public async Task Leftovers_of_a_dead_capture_are_removed_after_two_days_even_if_dated_in_the_future()
    {
        var id = Histories.Id(_lab.Clock.GetUtcNow().AddYears(1));
        await _lab.Store.PutAsync($"{_lab.Layout.InPoint(id, "etcd/snapshot.db.zst.age")}", [1], Cancellation);

        _lab.Clock.Advance(TimeSpan.FromHours(47));
        Assert.Empty((await _lab.PruneAsync()).Removed);
        _lab.Clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal([id], (await _lab.PruneAsync()).Removed);
    }

    [Fact]
    public async Task Nothing_is_removed_while_another_run_holds_the_lease()
    {
        await _lab.NightsAsync(2);
        await using var lease = await _lab.Leases().AcquireAsync("backup", Cancellation);

        await Assert.ThrowsAsync<LeaseHeldException>(() => _lab.PruneAsync());

        Assert.Equal(2, (await _lab.IdsAsync()).Count);
    }

    [Fact]
    public async Task A_prune_whose_lease_expired_removes_no_further_point()
    {
        var points = await _lab.NightsAsync(3);
        var (faults, gate) = (new FaultScript(), new TaskCompletionSource());
        foreach (var renewal in Enumerable.Range(2, 5))
        {
            faults.On(StoreVerb.Put, renewal, "leases/0").Fail();
        }

        faults.On(StoreVerb.Delete, 1, "manifest.json").HoldUntil(gate.Task);
        var run = _lab.PruneAsync(faults);

        _lab.Clock.Advance(TimeSpan.FromMinutes(2));
        _lab.Clock.Advance(TimeSpan.FromMinutes(4));
        await using var other = await _lab.Leases().AcquireAsync("backup of another", Cancellation);
        gate.SetResult();

        var lost = await Assert.ThrowsAsync<LeaseHeldException>(() => run);
        Assert.Contains("backup of another", lost.Message, StringComparison.Ordinal);
        Assert.Equal([points[0].Id, points[2].Id], await _lab.IdsAsync());
    }

    [Fact]
    public async Task A_point_displaced_by_a_newly_proven_one_was_not_due_for_removal_earlier()
    {
        var old = await _lab.NightsAsync(2);
        await _lab.ProveAsync(old[0], ProofLevel.Proven, passed: true);
        _lab.Clock.Advance(TimeSpan.FromDays(30));
        var yesterday = _lab.Clock.GetUtcNow();
        await _lab.ProveAsync(await _lab.NextAsync(), ProofLevel.Proven, passed: true);
        var pruner = _lab.Pruner(Nights.NewestAlone);

        Assert.Equal(2, (await pruner.PlanAsync(Cancellation)).PointsGoing);
        Assert.Equal(0, (await pruner.PlanAsync(yesterday, Cancellation)).PointsGoing);
    }

    [Fact]
    public async Task An_unattended_prune_removes_no_more_than_its_limit()
    {
        var points = await _lab.NightsAsync(5);

        var report = await _lab.Pruner(Nights.NewestAlone).RunAsync(2, Cancellation);

        Assert.Equal((2, 2), (report.Removed.Count, report.Postponed));
        Assert.Equal([points[0].Id, points[1].Id, points[4].Id], await _lab.IdsAsync());
    }
}
