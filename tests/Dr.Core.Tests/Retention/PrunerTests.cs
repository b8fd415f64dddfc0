using Dr.Core.Tests.Catalogs;
using Dr.Errors;
using Dr.Proofs;
using Dr.Testing.Points;
using Dr.Testing.Stores;
using Dr.Verification;

namespace Dr.Core.Tests.Retention;

/// <summary>A prune that dies, meets other runs, or is to remove much.</summary>
public sealed class PrunerTests : IDisposable
{
    private readonly PointLab _lab = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => _lab.Dispose();

    [Fact]
    public async Task Killed_after_any_delete_it_leaves_whole_points_only_and_the_next_run_does_the_rest()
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

        // two points of a manifest, a signature, a proof with its own, and two artifacts
        Assert.InRange(deaths, 12, 30);
    }

    [Fact]
    public async Task What_a_killed_prune_left_of_a_suspect_point_is_not_taken_for_a_point_that_lost_its_manifest()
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
                // read again where nobody has its key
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
    public async Task What_a_dead_capture_left_goes_after_two_days_also_where_a_clock_that_ran_ahead_has_dated_it()
    {
        var id = Histories.Id(_lab.Clock.GetUtcNow().AddYears(1));
        await _lab.Store.PutAsync($"{_lab.Layout.InPoint(id, "etcd/snapshot.db.zst.age")}", [1], Cancellation);

        _lab.Clock.Advance(TimeSpan.FromHours(47));
        Assert.Empty((await _lab.PruneAsync()).Removed);
        _lab.Clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal([id], (await _lab.PruneAsync()).Removed);
    }

    [Fact]
    public async Task Nothing_goes_while_another_run_is_at_work()
    {
        await _lab.NightsAsync(2);
        await using var lease = await _lab.Leases().AcquireAsync("backup", Cancellation);

        await Assert.ThrowsAsync<LeaseHeldException>(() => _lab.PruneAsync());

        Assert.Equal(2, (await _lab.IdsAsync()).Count);
    }

    [Fact]
    public async Task A_prune_whose_lease_ran_out_removes_no_further_point()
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
    public async Task A_point_that_goes_since_a_newer_one_was_proven_should_not_have_gone_before()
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
    public async Task Unattended_no_more_goes_at_once_than_was_said()
    {
        var points = await _lab.NightsAsync(5);

        var report = await _lab.Pruner(Nights.NewestAlone).RunAsync(2, Cancellation);

        Assert.Equal((2, 2), (report.Removed.Count, report.Postponed));
        Assert.Equal([points[0].Id, points[1].Id, points[4].Id], await _lab.IdsAsync());
    }
}
