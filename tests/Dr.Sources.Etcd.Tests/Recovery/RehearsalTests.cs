using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Opening;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>Restores beside a running cluster that must not be touched.</summary>
[Collection(RestoreCollection.Name)]
public sealed class RehearsalTests(EtcdSourceFixture source, SharedApiServer servers) : IAsyncDisposable
{
    private readonly RestoreFixture _fixture = new(EtcdVersion.V35);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private RestoreSource File35 => new RestoreSource.FromFile(source.File35);

    public ValueTask DisposeAsync() => _fixture.DisposeAsync();

    [Fact, Slow]
    public async Task A_target_that_can_reach_or_is_part_of_the_running_cluster_is_refused_unless_accepted()
    {
        using var points = new PointFixture();
        var server = await servers.GetAsync();
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions(), Cancellation);
        await cluster.Gateway.LoadAsync(KubernetesKeys.Generate(50), cancellationToken: Cancellation);
        var living = new EtcdSource(
            CaptureScenario.ConnectionTo(cluster),
            new(),
            null,
            points.Silent,
            TimeProvider.System
        );
        var point = await points.PointAsync(living, ObjectsOf(server));
        var revision = await cluster.Gateway.RevisionAsync(Cancellation);
        var reader = new PointReader(points.Store, points.Layout, [points.Identity]);
        var restore = new RestoreSource.FromPoint(point, reader);
        _fixture.Configure(setup => setup with { Kind = RestoreKind.Rehearsal });
        var itself = _fixture.Inventory with { Objects = new ObjectsInventory { Kubeconfig = server.Kubeconfig } };
        var objects = await _fixture.Restore.PlanAsync(itself, restore, [RestoreParts.Objects], Cancellation);

        var refused = await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(restore, Cancellation));
        var harmful = await Assert.ThrowsAsync<DrException>(() =>
            _fixture.Restore.RunAsync(objects, restore, Cancellation)
        );
        _fixture.Configure(setup => setup with { Accepted = ["rehearsal.source-reachable"] });
        var report = await _fixture.RunAsync(restore, Cancellation);

        Assert.Contains("not isolated from the real cluster", refused.Message, StringComparison.Ordinal);
        Assert.Contains(
            $"cannot reach production, continue with `--accept {"rehearsal.source-reachable"}",
            refused.Hint,
            StringComparison.Ordinal
        );
        Assert.Contains("would write into it", harmful.Message, StringComparison.Ordinal);
        Assert.Contains(
            $"--accept {"rehearsal.source-reachable"},{"rehearsal.target-is-source"}",
            harmful.Hint,
            StringComparison.Ordinal
        );
        Assert.False(report.Degraded, string.Join("\n", report.Findings));
        Assert.Contains(report.Findings, finding => finding.Code == "rehearsal.source-reachable");
        Assert.Equal(50, report.Etcd!.Keys);
        Assert.Equal(revision, await cluster.Gateway.RevisionAsync(Cancellation));
    }

    [Fact, Slow]
    public async Task A_rehearsal_requires_the_address_of_the_real_cluster_and_a_resume_checks_it_again()
    {
        _fixture.Configure(setup => setup with { Kind = RestoreKind.Rehearsal });
        var refused = await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(File35, Cancellation));

        _fixture.Configure($"oldEndpoints: [\"http://{_fixture.Address(200)}:2379\"]");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        _fixture.OnEvent = happened =>
        {
            if (happened is { Step: EtcdSteps.Fence, Kind: RunEventKind.Started })
            {
                stop.Cancel();
            }
        };
        await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(File35, stop.Token));
        _fixture.OnEvent = _ => { };
        using var real = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Parse(_fixture.Address(200)), 2379);
        real.Start();
        var opened = await Assert.ThrowsAsync<DrException>(() =>
            _fixture.ResumeAsync(_fixture.LastRun, File35, Cancellation)
        );
        real.Stop();
        var report = await _fixture.ResumeAsync(_fixture.LastRun, File35, Cancellation);

        _fixture.Configure(setup => setup with { Kind = RestoreKind.InPlace });
        var again = await _fixture.RunAsync(File35, Cancellation);

        Assert.Equal(5, again.Etcd!.Healthy);
        Assert.Contains("etcd.oldEndpoints", refused.Hint, StringComparison.Ordinal);
        Assert.Contains("not isolated from the real cluster", opened.Message, StringComparison.Ordinal);
        Assert.Equal(5, report.Etcd!.Healthy);
        Assert.DoesNotContain(report.Findings, finding => finding.Code == "rehearsal.source-reachable");
    }

    /// <summary>The facts of a point about that server's objects. The point contains no objects.</summary>
    private static BytesSource ObjectsOf(ApiServer server) =>
        new(ObjectsFacts.SourceName, ($"{ObjectsFacts.Archive}", [0]))
        {
            Facts = new ObjectsFacts
            {
                ServerVersion = "v1.20.2",
                Endpoint = $"{server.Endpoint}",
                Discovery = "plain",
                Objects = 0,
                Types = [],
                SameAs = [],
                Rules = Digest.Of("rules"u8),
                LeakPolicy = "block",
                Leaks = new Dictionary<string, long>(),
                SecretsNeeded = 0,
                Traffic = new ObjectTrafficFacts(0, 0, 0, 0, 0, 0),
                StartedAt = DateTimeOffset.UnixEpoch,
                EndedAt = DateTimeOffset.UnixEpoch,
            }.ToJson(),
        };
}
