using Dr.Catalogs;
using Dr.Errors;
using Dr.Proofs;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Catalogs;

/// <summary>Which point <c>latest</c> and <c>latest-proven</c> mean while the newest one is in doubt.</summary>
public sealed class LatestPointTests : IDisposable
{
    private readonly PointFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_restore_of_latest_is_refused_if_that_point_failed_its_check()
    {
        var good = await _fixture.NextAsync();
        await _fixture.ProveAsync(good, ProofLevel.Proven, passed: true);
        var bad = await _fixture.NextAsync();
        await _fixture.ProveAsync(bad, ProofLevel.Proven, passed: false);

        var listing = await _fixture.ListAsync();

        var refusal = Assert.Throws<IntegrityException>(() => PointSelector.SelectForRestore("latest", listing));
        Assert.Contains($"{bad.Id} did not pass", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(good.Id, PointSelector.SelectForRestore("latest-proven", listing).Point.Id);
        Assert.Equal(bad.Id, PointSelector.SelectForRestore($"{bad.Id}", listing).Point.Id);
    }

    [Fact]
    public async Task A_restore_of_latest_does_not_fall_back_to_an_older_point_if_the_newest_is_untrusted()
    {
        _fixture.Damage(await _fixture.NextAsync());
        var good = await _fixture.NextAsync();
        Assert.Equal(good.Id, PointSelector.SelectForRestore("latest", await _fixture.ListAsync()).Point.Id);
        var bad = await _fixture.NextAsync();
        _fixture.Damage(bad);

        var listing = await _fixture.ListAsync();

        var refusal = Assert.Throws<IntegrityException>(() => PointSelector.SelectForRestore("latest", listing));
        Assert.Contains($"{bad.Id}", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(good.Id, PointSelector.SelectForRestore($"{good.Id}", listing).Point.Id);
    }

    [Fact]
    public async Task If_no_point_is_proven_the_hint_names_an_alternative()
    {
        await _fixture.NextAsync();

        var listing = await _fixture.ListAsync();

        var refusal = Assert.Throws<DrException>(() => PointSelector.Select("latest-proven", listing));
        Assert.Equal(ErrorCode.NoSuchPoint, refusal.Code);
        Assert.StartsWith("use `latest` or an id", refusal.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("latest")]
    [InlineData("latest-proven")]
    public async Task If_no_point_is_trusted_the_error_gives_the_reason_instead_of_reporting_no_points(string word)
    {
        _fixture.Damage(await _fixture.NextAsync());

        var listing = await _fixture.ListAsync();

        var refusal = Assert.Throws<IntegrityException>(() => PointSelector.Select(word, listing));
        Assert.Equal(Assert.Single(listing.Findings).Message, refusal.Message);
    }

    [Theory]
    [InlineData("latest")]
    [InlineData("latest-proven")]
    public async Task While_the_newest_point_is_unreadable_an_older_one_can_be_selected_only_by_id(string word)
    {
        var old = await _fixture.NextAsync();
        await _fixture.ProveAsync(old, ProofLevel.Proven, passed: true);
        var faults = new FaultScript();
        var catalog = _fixture.CatalogWith(faults);
        Assert.Equal(old.Id, PointSelector.Select(word, await catalog.ListAsync(CancellationToken.None)).Point.Id);
        var newest = await _fixture.NextAsync();
        faults.On(StoreVerb.Open, about: $"{_fixture.Layout.Manifest(newest.Id)}").Fail(StoreErrorKind.Failed);

        var listing = await catalog.ListAsync(CancellationToken.None);

        var refused = Assert.Throws<DrException>(() => PointSelector.Select(word, listing));
        Assert.Contains($"the manifest of {newest.Id}", refused.Message, StringComparison.Ordinal);
        Assert.Equal(old.Id, PointSelector.Select($"{old.Id}", listing).Point.Id);
        faults.AssertAllExercised();
    }

    [Theory]
    [InlineData("latest")]
    [InlineData("latest-proven")]
    public async Task A_restore_does_not_treat_a_point_as_good_if_its_failed_check_is_unreadable(string word)
    {
        var point = await _fixture.NextAsync();
        await _fixture.ProveAsync(point, ProofLevel.Proven, passed: true);
        await _fixture.ProveAsync(point, ProofLevel.Opened, passed: false);
        var faults = new FaultScript();
        faults.On(StoreVerb.Open, about: "opened.json").Fail(StoreErrorKind.Denied);

        var listing = await _fixture.CatalogWith(faults).ListAsync(CancellationToken.None);

        Assert.Equal(("point.unread", $"{point.Id}"), Assert.Single(listing.Findings.Select(f => (f.Code, f.Subject))));
        var refused = Assert.Throws<DrException>(() => PointSelector.SelectForRestore(word, listing));
        Assert.Contains($"a proof of {point.Id}", refused.Message, StringComparison.Ordinal);
        Assert.Equal(point.Id, PointSelector.SelectForRestore($"{point.Id}", listing).Point.Id);
        faults.AssertAllExercised();
    }
}
