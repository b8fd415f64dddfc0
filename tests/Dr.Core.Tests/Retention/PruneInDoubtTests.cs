using Dr.Core.Tests.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Proofs;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Retention;

/// <summary>Unreadable or altered objects never cause a good point to be removed.</summary>
public sealed class PruneInDoubtTests : IDisposable
{
    private readonly PointFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(1, "points/")]
    [InlineData(2, "points/")]
    [InlineData(1, "proofs/")]
    [InlineData(2, "proofs/")]
    [InlineData(1, "holds/")]
    [InlineData(2, "holds/")]
    public async Task Nothing_is_removed_after_an_aborted_listing(int nth, string folder)
    {
        var points = await _fixture.NightsAsync(3);
        await _fixture.Holds().HoldAsync(points[0].Id, "a test", "test", Cancellation);
        var faults = new FaultScript();
        faults.On(StoreVerb.List, nth, folder).CutAfter(1);

        await Assert.ThrowsAsync<StoreException>(() => _fixture.PruneAsync(faults));

        faults.AssertAllExercised();
        Assert.Equal(3, (await _fixture.Catalog.ListAsync(Cancellation)).Points.Count);
    }

    [Fact]
    public async Task A_point_with_an_unreadable_proof_stays_and_no_other_is_removed_in_its_place()
    {
        var points = await _fixture.NightsAsync(4);
        await _fixture.ProveAsync(points[0], ProofLevel.Proven, passed: true);
        await _fixture.ProveAsync(points[3], ProofLevel.Proven, passed: true);
        var faults = new FaultScript();
        faults.On(StoreVerb.Open, about: $"proofs/{points[3].Id}").Fail();

        var report = await _fixture.PruneAsync(faults);

        // of those that can be evaluated, the first is the newest proven and the third the newest
        Assert.Equal([points[1].Id], report.Removed);
        Assert.Equal(
            ("point.unread", $"{points[3].Id}"),
            Assert.Single(report.Findings.Select(f => (f.Code, f.Subject)))
        );
        faults.AssertAllExercised();
    }

    [Fact]
    public async Task A_listing_that_omits_a_manifest_does_not_turn_its_point_into_leftovers()
    {
        var points = await _fixture.NightsAsync(2);
        var store = new ForgetfulObjectStore(_fixture.Store, _fixture.Layout.Manifest(points[0].Id));

        var refused = await Assert.ThrowsAsync<StoreException>(() => _fixture.PruneAsync(store));

        Assert.Contains("did not show it", refused.Message, StringComparison.Ordinal);
        Assert.Equal(2, (await _fixture.Catalog.ListAsync(Cancellation)).Points.Count);
    }

    [Fact]
    public async Task A_point_with_missing_objects_is_reported_and_displaces_no_good_one()
    {
        var points = await _fixture.NightsAsync(3);
        var lost = points[2].Manifest.Artifacts[0].Key;
        await _fixture.Store.DeleteAsync(_fixture.Layout.InPoint(points[2].Id, lost), Cancellation);

        var report = await _fixture.PruneAsync();

        Assert.Equal([points[0].Id], report.Removed);
        Assert.Equal(
            ("point.damaged", $"{points[2].Id}"),
            Assert.Single(report.Findings.Select(f => (f.Code, f.Subject)))
        );
    }

    [Fact]
    public async Task A_point_added_during_planning_stays_intact_whatever_its_timestamp()
    {
        var (faults, gate) = (new FaultScript(), new TaskCompletionSource());
        faults.On(StoreVerb.List, about: "proofs/").HoldUntil(gate.Task);
        var plan = _fixture
            .Pruner(Nights.NewestAlone, new FaultyObjectStore(_fixture.Store, faults))
            .PlanAsync(Cancellation);
        faults.AssertAllExercised();

        _fixture.Clock.AdjustTime(_fixture.Clock.GetUtcNow().AddHours(-1));
        await _fixture.PointAsync(new BytesSource("etcd", ("snapshot.db", [1, 2, 3])));
        gate.SetResult();

        Assert.Empty((await plan).Findings);
        Assert.Equal(PointState.Stored, Assert.Single((await plan).Decisions).State);
    }

    [Fact]
    public async Task A_point_with_an_untrusted_manifest_is_reported_and_not_touched()
    {
        var points = await _fixture.NightsAsync(3);
        _fixture.Damage(points[0]);

        var report = await _fixture.PruneAsync();

        Assert.Equal(ErrorCode.Degraded, report.Code());
        Assert.Equal(
            ("point.unreadable", Severity.Critical),
            Assert.Single(report.Findings.Select(f => (f.Code, f.Severity)))
        );
        Assert.Equal([points[0].Id, points[2].Id], await _fixture.IdsAsync());
    }
}
