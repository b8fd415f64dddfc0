using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Opening;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>Gigabytes that an earlier process of a run has opened and sent are neither opened nor sent again.</summary>
public sealed class StagedOnceTests : IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("staged");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_snapshot_is_sent_only_to_machines_whose_copy_is_missing_or_different()
    {
        var (file, copy, host) = (_folder.File("snapshot.db"), _folder.File("there/run.db"), new Elsewhere());
        await File.WriteAllTextAsync(file, "all keys", Cancellation);

        await new SnapshotCopies(file).PutAsync(host, copy, Cancellation);
        await new SnapshotCopies(file).PutAsync(host, copy, Cancellation);
        var before = host.Puts;
        await File.WriteAllTextAsync(copy, "half of", Cancellation);
        await new SnapshotCopies(file).PutAsync(host, copy, Cancellation);

        Assert.Equal((1, 2), (before, host.Puts));
        Assert.Equal("all keys", await File.ReadAllTextAsync(copy, Cancellation));
    }

    [Fact]
    public async Task A_fully_decrypted_snapshot_is_not_read_from_the_store_again()
    {
        using var fixture = new PointFixture();
        var point = await fixture.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", "all keys"u8.ToArray())));
        var source = new RestoreSource.FromPoint(
            point,
            new PointReader(fixture.Store, fixture.Layout, [fixture.Identity])
        );
        var first = await StageAsync(source);

        await fixture.Store.DeleteAsync(
            fixture.Layout.InPoint(point.Id, point.Manifest.Artifacts[0].Key),
            Cancellation
        );
        var second = await StageAsync(source);
        await File.WriteAllTextAsync(_folder.File("snapshot.db"), "half of", Cancellation);

        Assert.True(first && second);
        await Assert.ThrowsAnyAsync<DrException>(() => StageAsync(source));
    }

    /// <returns>Whether all bytes were verified against the capture.</returns>
    private async Task<bool> StageAsync(RestoreSource source)
    {
        var host = new HostEntry("one", "127.0.0.1", HostEntry.Local, _folder.File("one"));
        var url = new Uri("http://127.0.0.1:2379");
        var members = new EtcdInventory { Members = [new EtcdMemberEntry("one", "one", url, url, "/data")] };
        var inventory = new Inventory(ClusterName.Parse("production"), [host]) { Etcd = members };
        var run = RunId.Parse("run-20261122T031000Z-000001");
        var plan = RestorePlan.Begin(run, source.Origin, inventory, DateTimeOffset.UnixEpoch);
        var step = new RestoreStep(EtcdSteps.Stage, "", EtcdSteps.Stage, [], "");
        var none = new Dictionary<string, StepOutcome>();
        var action = new StageAction(HostSet.Of(inventory, TimeProvider.System), source);
        await action.ExecuteAsync(
            new StepContext(plan, step, _folder.Path, 1, none, new Progress<RunEvent>()),
            Cancellation
        );
        return action.HasCheckedBytes;
    }

    /// <summary>The local machine, posing as a remote host.</summary>
    private sealed class Elsewhere : IHost
    {
        private readonly LocalHost _host = new("elsewhere", TimeProvider.System);

        public int Puts { get; private set; }

        public string Name => _host.Name;

        public string Machine => "elsewhere";

        public IHostServices Services => _host.Services;

        public Task<HostResult> RunAsync(HostCommand command, CancellationToken cancellationToken) =>
            _host.RunAsync(command, cancellationToken);

        public Task PutAsync(string path, Stream content, CancellationToken cancellationToken)
        {
            Puts++;
            return _host.PutAsync(path, content, cancellationToken);
        }

        public Task<IReadOnlyList<TimeSpan>> MeasureSyncAsync(
            string folder,
            SyncMeasurement measurement,
            CancellationToken cancellationToken
        ) => _host.MeasureSyncAsync(folder, measurement, cancellationToken);
    }
}
