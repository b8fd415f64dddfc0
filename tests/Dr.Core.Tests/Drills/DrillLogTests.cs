using Dr.Catalogs;
using Dr.Drills;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Drills;

public sealed class DrillLogTests : IDisposable
{
    private readonly PointLab _lab = new();

    [Fact]
    public async Task An_unreadable_drill_is_missing_only_while_it_is_unreadable()
    {
        var (older, newer) = (await HoldAsync(), await HoldAsync());
        var script = new FaultScript();
        script.On(StoreVerb.Open, about: $"{_lab.Layout.Drill(newer)}").Fail(StoreErrorKind.Unavailable);
        var catalog = new Catalog(new FaultyObjectStore(_lab.Store, script), _lab.Layout, [_lab.SigningKey.Public]);

        var first = await catalog.ReadDrillsAsync(CancellationToken.None);
        var second = await catalog.ReadDrillsAsync(CancellationToken.None);

        Assert.Equal([older], first.Select(drill => drill.At));
        Assert.Equal([newer, older], second.Select(drill => drill.At));
        script.AssertAllExercised();
    }

    public void Dispose() => _lab.Dispose();

    private async Task<DateTimeOffset> HoldAsync()
    {
        _lab.Clock.Advance(TimeSpan.FromDays(90));
        var now = _lab.Clock.GetUtcNow();
        var drill = SampleDrills.Drill() with { Cluster = _lab.Layout.Cluster, CapturedAt = now, At = now };
        await new DrillLog(_lab.Layout, []).AppendAsync(
            _lab.Store,
            drill,
            page: [],
            _lab.SigningKey,
            CancellationToken.None
        );
        return drill.At;
    }
}
