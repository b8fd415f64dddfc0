using Dr.Catalogs;
using Dr.Drills;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Drills;

public sealed class DrillLogTests : IDisposable
{
    private readonly PointFixture _fixture = new();

    [Fact]
    public async Task An_unreadable_drill_is_missing_only_while_it_is_unreadable()
    {
        var (older, newer) = (await HoldAsync(), await HoldAsync());
        var script = new FaultScript();
        script.On(StoreVerb.Open, about: $"{_fixture.Layout.Drill(newer)}").Fail(StoreErrorKind.Unavailable);
        var catalog = new Catalog(
            new FaultyObjectStore(_fixture.Store, script),
            _fixture.Layout,
            [_fixture.SigningKey.Public]
        );

        var (first, findings) = await catalog.ListDrillsAsync(CancellationToken.None);
        var second = await catalog.ReadDrillsAsync(CancellationToken.None);

        Assert.Equal([older], first.Select(drill => drill.At));
        Assert.Equal("drill.unreadable", Assert.Single(findings).Code);
        Assert.Equal([newer, older], second.Select(drill => drill.At));
        script.AssertAllExercised();
    }

    public void Dispose() => _fixture.Dispose();

    private async Task<DateTimeOffset> HoldAsync()
    {
        _fixture.Clock.Advance(TimeSpan.FromDays(90));
        var now = _fixture.Clock.GetUtcNow();
        var drill = SampleDrills.Drill() with { Cluster = _fixture.Layout.Cluster, CapturedAt = now, At = now };
        await new DrillLog(_fixture.Layout, []).AppendAsync(
            _fixture.Store,
            drill,
            page: [],
            _fixture.SigningKey,
            CancellationToken.None
        );
        return drill.At;
    }
}
