using Dr.Capture;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Catalogs;

/// <summary>Which point a prefix, a suffix or a date means.</summary>
public sealed class PointNameTests : IDisposable
{
    private const string Day = "2026-11-22";
    private readonly PointFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_unique_prefix_or_suffix_names_its_point_even_if_that_failed_its_check()
    {
        var point = await HourlyAsync();
        await _fixture.ProveAsync(point, ProofLevel.Opened, passed: false);
        await _fixture.NextAsync();

        var listing = await _fixture.ListAsync();

        Assert.Equal(point.Id, ChosenPoint.Select("20261122", listing, []).Point.Id);
        Assert.Equal(point.Id, ChosenPoint.Select($"{point.Id}"[^6..], listing, []).Point.Id);
    }

    [Fact]
    public async Task An_ambiguous_prefix_lists_its_candidates_including_the_untrusted_ones()
    {
        var (good, bad) = (await HourlyAsync(), await HourlyAsync());
        _fixture.Damage(bad);

        var ambiguous = await RefusalAsync("20261122");

        Assert.Equal(ErrorCode.Usage, ambiguous.Code);
        Assert.Contains($"{bad.Id}, {good.Id}", ambiguous.Message, StringComparison.Ordinal);
        Assert.IsType<IntegrityException>(await RefusalAsync($"{bad.Id}"[^6..]));
    }

    [Fact]
    public async Task Text_that_matches_nothing_gets_the_nearest_ids_first()
    {
        var first = await HourlyAsync();
        Assert.Equal(ErrorCode.Usage, (await RefusalAsync("")).Code);
        for (var day = 0; day < 4; day++)
        {
            await _fixture.NextAsync();
        }

        foreach (var text in new[] { "2026-11-20", $"{first.Id}"[^6..^1] + "x", $"{first.Id}"[1..^1] + "x" })
        {
            var refusal = await RefusalAsync(text);
            Assert.Equal(ErrorCode.Usage, refusal.Code);
            Assert.Contains($"({first.Id},", refusal.Hint, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_date_means_the_newest_point_of_that_day_regardless_of_other_days()
    {
        _fixture.Damage(await HourlyAsync());
        await HourlyAsync();
        var newest = await HourlyAsync();
        _fixture.Damage(await _fixture.NextAsync());
        await _fixture.NextAsync();

        Assert.Equal(newest.Id, ChosenPoint.Select(Day, await _fixture.ListAsync(), []).Point.Id);
    }

    [Fact]
    public async Task A_date_never_skips_an_untrusted_point()
    {
        await HourlyAsync();
        var bad = await HourlyAsync();
        _fixture.Damage(bad);

        var refusal = Assert.IsType<IntegrityException>(await RefusalAsync(Day));

        Assert.Contains($"{bad.Id}", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("manifest.json")]
    [InlineData("stored.json")]
    public async Task A_restore_by_date_is_refused_while_the_store_withholds_a_document(string document)
    {
        await HourlyAsync();
        var newest = await HourlyAsync();
        var keys = await _fixture
            .Store.ListAsync("", CancellationToken.None)
            .Select(entry => $"{entry.Key}")
            .ToListAsync();
        var key = keys.Single(key => key.Contains($"{newest.Id}") && key.EndsWith(document, StringComparison.Ordinal));
        var faults = new FaultScript();
        faults.On(StoreVerb.Open, about: key).Fail(StoreErrorKind.Denied);

        var listing = await _fixture.CatalogWith(faults).ListAsync(CancellationToken.None);

        Assert.Equal(ErrorCode.Failed, Assert.Throws<DrException>(() => ChosenPoint.Select(Day, listing, [])).Code);
    }

    [Fact]
    public async Task A_suspect_point_is_shown_by_its_date_but_not_restored()
    {
        await HourlyAsync();
        var suspect = await HourlyAsync();
        await _fixture.ProveAsync(suspect, ProofLevel.Opened, passed: false);

        var listing = await _fixture.ListAsync();

        Assert.Equal(suspect.Id, PointSelector.Select(Day, listing).Point.Id);
        Assert.Throws<IntegrityException>(() => ChosenPoint.Select(Day, listing, []));
    }

    [Fact]
    public async Task A_restore_by_date_skips_a_partial_point_only_within_that_day()
    {
        var whole = await HourlyAsync(new BytesSource("mysql", ("mysql/dump", [1])));
        var partial = await HourlyAsync(new FailingSource("mysql"));
        _fixture.Clock.Advance(TimeSpan.FromDays(1));
        var next = await HourlyAsync(new FailingSource("mysql"));

        var listing = await _fixture.ListAsync();

        var chosen = ChosenPoint.Select(Day, listing, ["mysql"]);
        Assert.Equal(whole.Id, chosen.Point.Id);
        Assert.Contains($"{partial.Id}", chosen.Note, StringComparison.Ordinal);
        Assert.Equal(next.Id, ChosenPoint.Select("2026-11-23", listing, ["mysql"]).Point.Id);
    }

    [Fact]
    public async Task A_date_finds_points_whose_ids_were_moved_into_the_future()
    {
        var now = _fixture.Clock.GetUtcNow();
        _fixture.Clock.Advance(TimeSpan.FromDays(400));
        _fixture.Recent = [await HourlyAsync()];
        _fixture.Clock.AdjustTime(now);
        var moved = await HourlyAsync();
        Assert.True(moved.Id.Time > now.AddYears(1));
        Assert.Equal(moved.Id, PointSelector.Select(Day, await _fixture.ListAsync()).Point.Id);

        _fixture.Recent = [moved];
        _fixture.Damage(await HourlyAsync());

        Assert.IsType<IntegrityException>(await RefusalAsync(Day));
    }

    private async Task<DrException> RefusalAsync(string text)
    {
        var listing = await _fixture.ListAsync();
        return Assert.ThrowsAny<DrException>(() => PointSelector.Select(text, listing));
    }

    private Task<RecoveryPoint> HourlyAsync(params ISource[] more)
    {
        _fixture.Clock.Advance(TimeSpan.FromHours(1));
        return _fixture.PointAsync([new BytesSource("etcd", ("etcd/snapshot.db", [1, 2, 3])), .. more]);
    }
}
