using Dr.Catalogs;
using Dr.Errors;
using Dr.Proofs;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Catalogs;

/// <summary>A store that fails some reads: what the catalog still lists, and when it lists nothing.</summary>
public sealed class RefusingStoreTests : IDisposable
{
    private readonly PointFixture _fixture = new();
    private readonly FaultScript _faults = new();

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_failed_listing_gives_no_listing_at_all()
    {
        await _fixture.NextAsync();
        _faults.On(StoreVerb.List).CutAfter(1);

        await Assert.ThrowsAsync<StoreException>(() => _fixture.CatalogWith(_faults).ListAsync(CancellationToken.None));

        _faults.AssertAllExercised();
    }

    [Theory]
    [InlineData(StoreErrorKind.Failed)]
    [InlineData(StoreErrorKind.Unavailable)]
    public async Task An_unreadable_manifest_hides_only_its_point_and_only_while_it_is_unreadable(StoreErrorKind kind)
    {
        var (old, newest) = (await _fixture.NextAsync(), await _fixture.NextAsync());
        _faults.On(StoreVerb.Open, about: $"{_fixture.Layout.Manifest(old.Id)}").Fail(kind);
        var catalog = _fixture.CatalogWith(_faults);

        var listing = await catalog.ListAsync(CancellationToken.None);

        Assert.Equal($"{old.Id}", Assert.Single(listing.Findings).Subject);
        Assert.Equal(newest.Id, PointSelector.SelectForRestore("latest", listing).Point.Id);
        Assert.Equal(2, (await catalog.ListAsync(CancellationToken.None)).Points.Count);
        _faults.AssertAllExercised();
    }

    [Theory]
    [InlineData(StoreErrorKind.Denied)]
    [InlineData(StoreErrorKind.Unavailable)]
    public async Task An_unreadable_proof_hides_only_itself_and_only_while_it_is_unreadable(StoreErrorKind kind)
    {
        var point = await _fixture.NextAsync();
        await _fixture.ProveAsync(point, ProofLevel.Opened, passed: true);
        await _fixture.ProveAsync(point, ProofLevel.Proven, passed: true);
        _faults.On(StoreVerb.Open, about: "proven.json").Fail(kind);
        var catalog = _fixture.CatalogWith(_faults);

        var (first, second) = (
            await catalog.ListAsync(CancellationToken.None),
            await catalog.ListAsync(CancellationToken.None)
        );

        Assert.Equal(PointState.Verified, Assert.Single(first.Points).State);
        var refused = Assert.Throws<DrException>(() => PointSelector.Select("latest-proven", first));
        Assert.Contains($"a proof of {point.Id}", refused.Message, StringComparison.Ordinal);
        Assert.Equal(PointState.Proven, Assert.Single(second.Points).State);
        _faults.AssertAllExercised();
    }

    [Fact]
    public async Task A_store_with_no_readable_manifest_is_not_treated_as_empty()
    {
        await _fixture.NextAsync();
        await _fixture.NextAsync();
        _faults.On(StoreVerb.Open, nth: 1, about: StoreLayout.ManifestName).Fail(StoreErrorKind.Denied);
        _faults.On(StoreVerb.Open, nth: 2, about: StoreLayout.ManifestName).Fail(StoreErrorKind.Denied);

        var refused = await Assert.ThrowsAsync<StoreException>(() =>
            _fixture.CatalogWith(_faults).ListAsync(CancellationToken.None)
        );

        Assert.Equal(StoreErrorKind.Denied, refused.Kind);
        _faults.AssertAllExercised();
    }

    [Fact]
    public async Task A_store_that_is_too_busy_for_several_points_counts_as_unavailable_and_not_as_data_loss()
    {
        await _fixture.NextAsync();
        for (var lost = 0; lost < 4; lost++)
        {
            _faults.On(StoreVerb.Open, about: $"{_fixture.Layout.Manifest((await _fixture.NextAsync()).Id)}").Fail();
        }

        await Assert.ThrowsAsync<StoreException>(() => _fixture.CatalogWith(_faults).ListAsync(CancellationToken.None));

        _faults.AssertAllExercised();
    }

    [Fact]
    public async Task An_unreadable_manifest_does_not_stop_a_backup_from_finding_the_point_before_it()
    {
        var (old, newest) = (await _fixture.NextAsync(), await _fixture.NextAsync());
        _faults.On(StoreVerb.Open, about: $"{_fixture.Layout.Manifest(newest.Id)}").Fail();

        var recent = await _fixture.CatalogWith(_faults).ReadRecentAsync(newest.StartedAt, CancellationToken.None);

        Assert.Equal([old.Id], recent.Select(point => point.Id));
        _faults.AssertAllExercised();
    }
}
