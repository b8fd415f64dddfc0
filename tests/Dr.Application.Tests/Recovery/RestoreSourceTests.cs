using Dr.Application.Recovery;
using Dr.Catalogs;
using Dr.Modules.Restores;
using Dr.Opening;
using Dr.Recovery;
using Dr.Segments;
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

    [Fact]
    public async Task A_plan_counts_unverified_segments_once_for_parts_that_share_a_replay()
    {
        using var fixture = new PointFixture();
        var point = await fixture.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1, 2, 3])));
        var source = new RestoreSource.FromPoint(
            point,
            new PointReader(fixture.Store, fixture.Layout, [fixture.Identity])
        );
        var verified = new ChangeReplay(1, 2, point.CompletedAt, _ => AsyncEnumerable.Empty<ChangeRecord>())
        {
            ReadRecentAsync = (_, _) => AsyncEnumerable.Empty<ChangeRecord>(),
        };

        Assert.Empty(Decisions(0, 0));
        Assert.StartsWith("730 ", Assert.Single(Decisions(700, 30)).Value, StringComparison.Ordinal);

        IEnumerable<Decision> Decisions(long etcd, long mysql) =>
            MomentDecisions.Unverified(
                source with
                {
                    Replays = new Dictionary<string, ChangeReplay>
                    {
                        ["etcd"] = verified with { UnreadSegments = etcd },
                        ["objects"] = verified with { UnreadSegments = etcd },
                        ["mysql"] = verified with { UnreadSegments = mysql },
                    },
                }
            );
    }
}
