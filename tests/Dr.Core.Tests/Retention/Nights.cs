using Dr.Manifests;
using Dr.Retention;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Retention;

/// <summary>Nights with a point each, and prunes that keep the newest alone.</summary>
internal static class Nights
{
    public static RetentionPolicy NewestAlone { get; } =
        new()
        {
            AtLeast = 1,
            Daily = 0,
            Weekly = 0,
            Monthly = 0,
            Yearly = 0,
        };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <returns>Their points, oldest first; the newest is days old.</returns>
    public static async Task<IReadOnlyList<RecoveryPoint>> NightsAsync(this PointFixture fixture, int count)
    {
        var points = new List<RecoveryPoint>();
        for (var night = 0; night < count; night++)
        {
            points.Add(await fixture.PointAsync(new BytesSource("etcd", ("snapshot.db", [1, 2, 3]))));
            fixture.Clock.Advance(TimeSpan.FromDays(1));
        }

        fixture.Clock.Advance(TimeSpan.FromDays(2));
        return points;
    }

    public static Task<PruneReport> PruneAsync(this PointFixture fixture, FaultScript? faults = null) =>
        fixture.PruneAsync(faults is null ? fixture.Store : new FaultyObjectStore(fixture.Store, faults));

    public static Task<PruneReport> PruneAsync(this PointFixture fixture, IObjectStore store) =>
        fixture.Pruner(NewestAlone, store).RunAsync(int.MaxValue, Cancellation);

    /// <summary>Every id that has at least one object.</summary>
    public static async Task<IReadOnlyList<RecoveryPointId>> IdsAsync(this PointFixture fixture)
    {
        var ids = new SortedSet<RecoveryPointId>();
        foreach (
            var prefix in new[] { fixture.Layout.PointsPrefix, fixture.Layout.ProofsPrefix, fixture.Layout.HoldsPrefix }
        )
        {
            var keys = await fixture.Store.KeysAsync(prefix, Cancellation);
            ids.UnionWith(keys.Select(key => StoreLayout.PointOf(prefix, ObjectKey.Parse(key))!.Value));
        }

        return [.. ids];
    }
}
