using Dr.Catalogs;
using Dr.Drills;
using Dr.Errors;
using Dr.Proofs;
using Dr.Service.Queues;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Testing;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Service.Tests.Running;

/// <summary>A night of the service without fakes: real members, real jobs, a sandbox with real servers.</summary>
public sealed class OwnJobTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("own-work");

    [Fact, Slow]
    public async Task A_cluster_is_backed_up_verified_proven_pruned_checked_and_drilled_and_locked_Secrets_are_reported()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 3 });
        await cluster.Gateway.PutAsync("/registry/namespaces/default", "something to come back");
        await cluster.Gateway.PutAsync("/registry/secrets/default/login", "k8s:enc:aescbc:v1:key1:sealed");
        _fixture.Reconfigure("[http://127.0.0.1:1]", $"[{string.Join(", ", cluster.Endpoints)}]");
        _fixture.Reconfigure(
            "    recipients:",
            $"    proof: {{binaries: {{etcd: {EtcdVersion.V35.Folder}}}}}\n    recipients:"
        );
        _fixture.Reconfigure(
            "state: state",
            "state: state\nservice: {listen: 'http://127.0.0.1:0'}\nschedule: {check: never, drill: never}"
        );
        var name = _fixture.Points.Layout.Cluster;
        await using var service = await RunningService.StartWholeAsync(_fixture);
        await service.UntilAsync("the night is over", running => running.Ended.Any(Is(JobKind.Prune)));

        service.Get<JobQueue>().RunNow(name, JobKind.Check);
        service.Get<JobQueue>().RunNow(name, JobKind.Drill);
        await service.UntilAsync("the drill was held", running => running.Ended.Any(Is(JobKind.Drill)));
        await service.UntilAsync(
            "its evidence was read",
            running => running.Get<ProtectionTracker>().DrillsOf(name).Count > 0
        );

        Assert.Equal(
            Enum.GetValues<JobKind>().Except([JobKind.Volumes]).Order(),
            service.Ended.Select(outcome => outcome.Item.Kind).Distinct().Order()
        );
        Assert.All(
            service.Ended,
            outcome => Assert.Equal(outcome.Item.Kind == JobKind.Prove ? ErrorCode.Degraded : null, outcome.Result.Code)
        );
        Assert.Equal(DrillOutcome.Passed, service.Get<ProtectionTracker>().DrillsOf(name)[0].Outcome);
        var seen = service.Get<ProtectionTracker>().Find(name)!;
        Assert.Equal(PointState.Proven, seen.Newest!.State);
        Assert.Contains("proof.secrets-locked", seen.Findings.Select(finding => finding.Code));
    }

    [Fact, Slow]
    public async Task The_scheduled_drill_restores_from_the_copy_that_is_marked_for_it()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 });
        await cluster.Gateway.PutAsync("/registry/namespaces/default", "something to come back");
        Directory.CreateDirectory(_fixture.PathOf("offsite"));
        _fixture.Clock = TimeProvider.System;
        _fixture.Reconfigure("http://127.0.0.1:1", cluster.Endpoints[0]);
        _fixture.Reconfigure(
            "    recipients:",
            $"    proof: {{binaries: {{etcd: {EtcdVersion.V35.Folder}}}}}\n    recipients:"
        );
        _fixture.Reconfigure(
            "state: state",
            """
            state: state
            service: {listen: 'http://127.0.0.1:0'}
            schedule: {backup: never, proof: never, check: never, drill: never}
            copies: [{name: offsite, file: {directory: offsite}, drill: true}]
            """
        );
        Assert.Equal(0, (await RunAsync("backup", "production")).ExitCode);
        Assert.Equal(0, (await RunAsync("copy", "production")).ExitCode);
        Directory.Delete(_fixture.PathOf("store/dr"), recursive: true);
        var name = _fixture.Points.Layout.Cluster;
        await using var service = await RunningService.StartWholeAsync(_fixture);

        service.Get<JobQueue>().RunNow(name, JobKind.Drill);
        await service.UntilAsync(
            "its report was read",
            running => running.Get<ProtectionTracker>().DrillsOf(name).Count > 0
        );

        var report = service.Get<ProtectionTracker>().DrillsOf(name)[0];
        Assert.Equal(DrillOutcome.Passed, report.Outcome);
        Assert.Contains("copy.drilled", report.Findings.Select(finding => finding.Code));
    }

    [Fact, Slow]
    public async Task If_the_newest_point_is_of_another_cluster_a_check_reports_it_and_triggers_a_backup()
    {
        await using var theirs = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 });
        await using var ours = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 });
        _fixture.Clock = TimeProvider.System;
        _fixture.Reconfigure("http://127.0.0.1:1", theirs.Endpoints[0]);
        Assert.Equal(0, (await RunAsync("backup", "production")).ExitCode);
        _fixture.Reconfigure(theirs.Endpoints[0], ours.Endpoints[0]);

        await AssertSettledAfterCheckAsync("etcd.other-cluster");
    }

    [Fact, Slow]
    public async Task A_point_of_another_cluster_is_also_detected_with_a_database_and_no_etcd()
    {
        await using var server = await MariaDbServer.StartAsync();
        await server.ExecuteAsync(
            "CREATE DATABASE cattle; CREATE TABLE cattle.setting (name VARCHAR(99) PRIMARY KEY, value TEXT); "
                + "INSERT INTO cattle.setting VALUES ('install.uuid', UUID())"
        );
        _fixture.Clock = TimeProvider.System;
        _fixture.Reconfigure(
            "etcd:\n      endpoints: [http://127.0.0.1:1]",
            $"mysql: {{host: {server.Address}, user: root, passwordFile: {server.Root.PasswordFile}}}"
        );
        Assert.Equal(0, (await RunAsync("backup", "production")).ExitCode);
        await server.ExecuteAsync("UPDATE cattle.setting SET value = UUID()");

        await AssertSettledAfterCheckAsync("mysql.other-installation");
    }

    [Fact]
    public async Task Reading_points_respects_the_bandwidth_limit_of_their_store()
    {
        var bytes = new byte[2 << 20];
        _fixture.Points.Random.Fill(bytes);
        await _fixture.Points.PointAsync(new BytesSource("files", ("files/one", bytes)));
        _fixture.Reconfigure("  prefix: dr", "  prefix: dr\n  bandwidth: 1MiB");
        _fixture.Reconfigure(
            "state: state",
            "state: state\nservice: {listen: 'http://127.0.0.1:0'}\n"
                + "schedule: {backup: never, proof: never, check: never, drill: never}"
        );

        await using var service = await RunningService.StartWholeAsync(_fixture);
        await service.UntilAsync("the point is verified", _ => Newest()?.State == PointState.Verified);

        // two seconds for two MiB, less a burst of a tenth
        Assert.True(Newest()!.Proofs.Single(proof => proof.Level == ProofLevel.Opened).Seconds > 1.8);

        CatalogEntry? Newest() => service.Get<ProtectionTracker>().Find(_fixture.Points.Layout.Cluster)?.Newest;
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>A check reports the finding, the service then takes a backup, and the next check no longer reports it.</summary>
    private async Task AssertSettledAfterCheckAsync(string code)
    {
        _fixture.Reconfigure(
            "identities: [identity.age]",
            "service: {listen: 'http://127.0.0.1:0'}\nschedule: {check: never, drill: never}"
        );

        var before = await RunAsync("check");
        await using (var service = await RunningService.StartWholeAsync(_fixture))
        {
            service.Get<JobQueue>().RunNow(_fixture.Points.Layout.Cluster, JobKind.Check);
            await service.UntilAsync("a backup was made", running => running.Ended.Any(Is(JobKind.Backup)));
        }

        Assert.Equal(3, before.ExitCode);
        Assert.Contains(code, before.Out, StringComparison.Ordinal);
        Assert.DoesNotContain(code, (await RunAsync("check")).Out, StringComparison.Ordinal);
    }

    private static Func<JobOutcome, bool> Is(JobKind kind) => outcome => outcome.Item.Kind == kind;

    private Task<ProgramRun> RunAsync(params string[] arguments) =>
        _fixture.RunAsync(ServiceProgram.RunAsync, arguments);
}
