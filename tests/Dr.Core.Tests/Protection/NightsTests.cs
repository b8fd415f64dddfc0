using Dr.Catalogs;
using Dr.Findings;
using Dr.Protection;
using Dr.Testing.Points;

namespace Dr.Core.Tests.Protection;

public sealed class NightsTests : IDisposable
{
    private readonly PointFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task The_best_point_of_a_night_counts_and_a_night_without_a_point_is_still_listed()
    {
        await PointAsync();
        await PointAsync(new Finding(Severity.Warning, "etcd.member-down", "etcd-2", "a member is down"));
        _fixture.Clock.Advance(TimeSpan.FromDays(2));
        await PointAsync(new Finding(Severity.Warning, "etcd.member-down", "etcd-2", "a member is down"));

        var nights = await LastAsync(4, []);

        Assert.Equal(
            [
                new Night(new DateOnly(2026, 11, 21), NightState.None),
                new Night(new DateOnly(2026, 11, 22), NightState.Stored),
                new Night(new DateOnly(2026, 11, 23), NightState.None),
                new Night(new DateOnly(2026, 11, 24), NightState.Degraded),
            ],
            nights
        );
    }

    [Fact]
    public void A_capture_that_died_is_a_failed_night_only_when_the_day_is_over()
    {
        var id = RecoveryPointId.New(_fixture.Clock.GetUtcNow(), null, _fixture.Random);
        var listing = new CatalogListing([], [id], []);
        var day = new DateOnly(2026, 11, 22);

        Assert.Empty(Nights.Of(listing, day));
        Assert.Equal(NightState.Failed, Nights.Of(listing, day.AddDays(1))[day]);
    }

    [Fact]
    public async Task Nights_of_removed_points_are_remembered_and_existing_points_take_precedence()
    {
        await PointAsync();
        var day = new DateOnly(2026, 11, 22);

        var nights = await LastAsync(2, new() { [day.AddDays(-1)] = NightState.Proven, [day] = NightState.Proven });

        Assert.Equal([new(day.AddDays(-1), NightState.Proven, Removed: true), new(day, NightState.Stored)], nights);
    }

    [Fact]
    public async Task A_point_that_follows_a_future_dated_one_belongs_to_the_night_it_was_taken()
    {
        var now = _fixture.Clock.GetUtcNow();
        _fixture.Clock.AdjustTime(now.AddYears(1));
        await PointAsync();
        _fixture.Clock.AdjustTime(now);
        await PointAsync();

        var night = Assert.Single(await LastAsync(1, []));

        Assert.Equal(new Night(new DateOnly(2026, 11, 22), NightState.Degraded), night);
    }

    private async Task<IReadOnlyList<Night>> LastAsync(int count, Dictionary<DateOnly, NightState> remembered)
    {
        var today = Nights.DateOf(_fixture.Clock.GetUtcNow());
        var listing = await _fixture.Catalog.ListAsync(CancellationToken.None);
        return Nights.Last(Nights.Of(listing, today), remembered, today, count);
    }

    private async Task PointAsync(params Finding[] findings)
    {
        var source = new BytesSource("etcd", ("etcd/snapshot.db", new byte[100]));
        foreach (var finding in findings)
        {
            source.Finding(finding);
        }

        _fixture.Recent = [await _fixture.PointAsync(source)];
    }
}
