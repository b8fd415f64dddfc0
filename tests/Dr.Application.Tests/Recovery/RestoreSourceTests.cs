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
        using var lab = new PointLab();
        var (faults, never) = (new FaultScript(), new TaskCompletionSource());
        faults.On(StoreVerb.List, about: lab.Layout.DrillsPrefix).HoldUntil(never.Task);
        var point = await lab.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1, 2, 3])));
        var source = new RestoreSource.FromPoint(point, new PointReader(lab.Store, lab.Layout, [lab.Identity]))
        {
            Catalog = new Catalog(new FaultyObjectStore(lab.Store, faults), lab.Layout, [lab.SigningKey.Public]),
        };

        var drills = source.ReadDrillsAsync(lab.Clock, TestContext.Current.CancellationToken);
        lab.Clock.Advance(TimeSpan.FromSeconds(10));

        Assert.Empty(await drills);
        faults.AssertAllExercised();
    }
}
