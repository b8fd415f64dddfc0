using Dr.Catalogs;
using Dr.Modules.Restores;
using Dr.Opening;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Application.Tests.Recovery;

public sealed class RestoreSourceTests
{
    [Fact]
    public async Task Listing_drills_in_a_hanging_store_times_out_after_ten_seconds()
    {
        using var fixture = new PointFixture();
        var (faults, never) = (new FaultScript(), new TaskCompletionSource());
        faults.On(StoreVerb.List, about: fixture.Layout.DrillsPrefix).HoldUntil(never.Task);
        var point = await fixture.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1, 2, 3])));
        var source = new RestoreSource.FromPoint(
            point,
            new PointReader(fixture.Store, fixture.Layout, [fixture.Identity])
        )
        {
            Catalog = new Catalog(
                new FaultyObjectStore(fixture.Store, faults),
                fixture.Layout,
                [fixture.SigningKey.Public]
            ),
        };

        var drills = source.ReadDrillsAsync(fixture.Clock, TestContext.Current.CancellationToken);
        fixture.Clock.Advance(TimeSpan.FromSeconds(10));

        Assert.Empty(await drills);
        faults.AssertAllExercised();
    }
}
