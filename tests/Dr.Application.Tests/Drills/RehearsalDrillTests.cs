using Dr.Application.Drills;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Opening;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Tests.Recovery;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Application.Tests.Drills;

/// <summary>The signed result of a drill on machines counts as much as a nightly proof, so it must detect as much.</summary>
[Collection(RestoreCollection.Name)]
public sealed class RehearsalDrillTests(EtcdSourceFixture source) : IAsyncDisposable
{
    private readonly RestoreFixture _fixture = new(EtcdVersion.V35, size: 1);
    private readonly PointFixture _points = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_snapshot_that_differs_from_the_members_data_fails_although_it_restores()
    {
        var snapshot = await File.ReadAllBytesAsync(source.File35, Cancellation);
        var etcd = new BytesSource("etcd", ("etcd/snapshot.db", snapshot))
        {
            Facts = new()
            {
                ["revision"] = source.Revision35,
                ["dbSize"] = snapshot.Length,
                ["snapshotSize"] = snapshot.Length,
                ["hashRevision"] = source.Revision35,
                ["compactRevision"] = -1,
                ["hash"] = 1,
                ["hashAgreement"] = "3 of 3",
            },
        };
        var reader = new PointReader(_points.Store, _points.Layout, [_points.Identity]);
        var point = new RestoreSource.FromPoint(await _points.PointAsync(etcd), reader);
        var drill = new RehearsalDrill(
            await _fixture.PlanAsync(point, Cancellation),
            _fixture.File("scratch"),
            _ => _fixture.Restore
        );

        var seen = await drill.RunAsync(point, _points.Silent, Cancellation);

        Assert.Equal(1, seen.Restore!.Etcd!.Healthy);
        Assert.False(seen.Passed);
        Assert.Contains(seen.Findings, finding => finding.Code == "proof.keyspace-differs");
        Assert.Empty(Directory.GetFiles(_fixture.File("scratch")));
    }

    public async ValueTask DisposeAsync()
    {
        await _fixture.DisposeAsync();
        _points.Dispose();
    }
}
