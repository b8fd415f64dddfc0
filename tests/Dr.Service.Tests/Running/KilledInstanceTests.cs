using System.Net;
using System.Net.Sockets;
using Dr.Catalogs;
using Dr.Infrastructure.Hosts;
using Dr.Leases;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Service.Tests.Pages;
using Dr.Stores;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Service.Tests.Running;

/// <summary><c>kill -9</c> in the middle of each scheduled job.</summary>
public sealed class KilledInstanceTests : IDisposable
{
    private readonly InstanceFixture _fixture = new();

    // why: points that are days old would be verified again, before and alongside the job that is killed here
    public KilledInstanceTests() => Points.Clock.AdjustTime(DateTimeOffset.UtcNow.AddHours(-4));

    private PointFixture Points => _fixture.Programs.Points;

    [Fact, Slow]
    public async Task A_job_of_a_killed_instance_is_run_once_by_the_other_instance()
    {
        string[] works =
        [
            "backup of living",
            "check of living",
            "verify of stored",
            "prove of verified",
            "prune of production",
            "drill of production",
        ];
        await using var database = await PostgresServer.StartAsync();
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 });
        await cluster.Gateway.PutAsync("/registry/namespaces/default", "something to come back");
        _fixture.Programs.WriteSecret("database", $"{database.ConnectionString};Password=canary");
        _fixture.Programs.WriteSecret("token", PageFixture.Token);
        ConfigureShared("first.yaml", 1, cluster.Endpoints[0]);
        ConfigureShared("second.yaml", 2, cluster.Endpoints[0]);
        var stuck = new StuckObjects(_fixture.Programs);
        await stuck.AddArtifactAsync(await BackupAsync("stored"), "etcd/snapshot.db");
        var verified = await BackupAsync("verified");
        await Points.CheckAsync(verified, ProofLevel.Opened);
        await stuck.AddArtifactAsync(verified, "etcd/snapshot.db");
        var proven = await Points.PointAsync(new BytesSource("files", ("files/one", [1, 2, 3])));
        await Points.CheckAsync(proven, ProofLevel.Opened);
        await Points.ProveAsync(proven);
        await stuck.AddArtifactAsync(proven, "files/one");
        await stuck.AddHoldAsync(proven);
        // a frozen member blocks a backup or check of its cluster until the client times out
        await cluster.PauseMemberAsync(0);

        await using var first = _fixture.Start("first.yaml");
        await InstanceFixture.UntilAsync("the first is up", () => _fixture.AnswersAsync(1));
        foreach (var work in works)
        {
            await _fixture.OrderAsync(work);
        }

        await _fixture.UntilAtWorkAsync(works);
        await InstanceFixture.UntilAsync(
            "the first holds the lease",
            async () => await HolderAsync("living") == first.Id
        );
        await using var second = _fixture.Start("second.yaml");
        await InstanceFixture.UntilAsync("the second is up", () => _fixture.AnswersAsync(2));
        await first.EndAsync(Signals.Kill);
        stuck.Free();
        await cluster.UnpauseMemberAsync(0);

        await InstanceFixture.UntilAsync(
            "the second has done it all",
            () => Task.FromResult(works.All(work => EndsOf(work).Any(second.HasLogged)))
        );
        const string Left =
            "select count(*) from dr_queue.job where statename in ('Enqueued', 'Scheduled', 'Processing')";
        await InstanceFixture.UntilAsync("nothing is left to do", async () => await database.AskAsync(Left) == "0");
        Assert.Single(await ListAsync("living"));
        Assert.Equal(PointState.Proven, (await ListAsync("verified"))[0].State);
        var (code, log) = await second.EndAsync(Signals.Terminate);
        Assert.Equal(0, code);
        Assert.All(works, work => Assert.Equal(1, EndsOf(work).Sum(end => log.Split(end).Length - 1)));
        Assert.DoesNotContain("canary", log, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task A_killed_verification_and_drill_rerun_at_the_next_start_and_a_check_at_its_next_time()
    {
        // a pipe without a writer blocks reads of the point, and a server that never responds blocks checks of the cluster
        var stuck = new StuckObjects(_fixture.Programs);
        await stuck.AddArtifactAsync(
            await Points.PointAsync(new BytesSource("files", ("files/one", [1, 2, 3]))),
            "files/one"
        );
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        _fixture.Programs.Reconfigure(
            "[http://127.0.0.1:1]",
            $"[http://{silent.LocalEndpoint}]\n      callTimeout: 10m"
        );
        var hour = DateTimeOffset.UtcNow.AddHours(-2).Hour;
        _fixture.Programs.Reconfigure(
            "state: state",
            $"state: state\nservice: {{listen: '{_fixture.AddressOf(1)}'}}\n"
                + $"schedule: {{backup: never, proof: never, check: '* * * * * ?', drill: 0 {hour} * * *}}"
        );

        await KillInAsync("check of production", "verify of production", "drill of production");
        stuck.Free();
        silent.Stop();

        await using var next = _fixture.Start();
        await InstanceFixture.UntilAsync(
            "the check ended",
            () => Task.FromResult(next.HasLogged("check of production failed"))
        );
        await InstanceFixture.UntilAsync(
            "the drill has left its evidence",
            async () => (await Points.Catalog.ReadDrillsAsync(CancellationToken.None)).Count == 1
        );
        await InstanceFixture.UntilAsync(
            "the point is verified",
            async () => (await Points.Catalog.ListAsync(CancellationToken.None)).Points[0].State == PointState.Verified
        );
    }

    [Fact, Slow]
    public async Task A_killed_proof_reruns_at_the_next_start_and_a_prune_follows_the_next_proof()
    {
        var source = new BytesSource("etcd", ("etcd/snapshot.db", [1, 2, 3]))
        {
            Facts = new()
            {
                ["revision"] = 42,
                ["dbSize"] = 3,
                ["snapshotSize"] = 3,
            },
        };
        var point = await Points.PointAsync(source);
        await Points.CheckAsync(point, ProofLevel.Opened);
        var stuck = new StuckObjects(_fixture.Programs);
        await stuck.AddArtifactAsync(point, "etcd/snapshot.db");
        var programs = EtcdVersion.V35.Folder;
        _fixture.Programs.Reconfigure(
            "    recipients:",
            $"    proof: {{binaries: {{etcd: {programs}}}}}\n    recipients:"
        );
        _fixture.Programs.Reconfigure(
            "state: state",
            $"state: state\nservice: {{listen: '{_fixture.AddressOf(1)}'}}\n"
                + "schedule: {backup: never, check: never, drill: never}"
        );

        await KillInAsync("prove of production");
        stuck.Free();
        // why: a proof that lacks its program ends at once and leaves no record, so each start repeats it, followed by a prune
        _fixture.Programs.Reconfigure(programs, "/none");
        await stuck.AddHoldAsync(point);
        await KillInAsync("prune of production");
        stuck.Free();

        await using var next = _fixture.Start();
        await InstanceFixture.UntilAsync(
            "the prune ended",
            () => Task.FromResult(next.HasLogged("prune of production done"))
        );
        Assert.Single((await Points.Catalog.ListAsync(CancellationToken.None)).Points);
    }

    [Fact, Slow]
    public async Task After_a_machine_dies_in_a_backup_its_lease_expires_and_the_backup_runs_once()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 });
        await cluster.Gateway.PutAsync("/registry/namespaces/default", "something to come back");
        _fixture.Programs.WriteSecret("token", PageFixture.Token);
        _fixture.Programs.Reconfigure("http://127.0.0.1:1", cluster.Endpoints[0]);
        _fixture.Programs.Reconfigure(
            "state: state",
            $"state: state\nservice: {{listen: '{_fixture.AddressOf(1)}', login: {{tokenFile: token}}}}\n"
                + "schedule: {backup: never, proof: never, check: never, drill: never}"
        );
        await using var service = _fixture.Start();
        await InstanceFixture.UntilAsync("it is up", () => _fixture.AnswersAsync(1));

        // the lease of a machine that lost power 4 minutes 55 seconds ago
        Points.Clock.AdjustTime(DateTimeOffset.UtcNow.AddMinutes(-5).AddSeconds(5));
        await Points.Leases().AcquireAsync("backup", CancellationToken.None);
        var end = (await Points.Leases().FindHeldAsync(CancellationToken.None))!.ExpiresAt;
        await _fixture.OrderAsync("backup of production");
        await InstanceFixture.UntilAsync(
            "the backup is made",
            () => Task.FromResult(service.HasLogged("backup of production done"))
        );

        var point = Assert.Single((await Points.Catalog.ListAsync(CancellationToken.None)).Points).Point;
        Assert.True(point.CompletedAt >= end, $"made at {point.CompletedAt:O}, and the lease ended at {end:O}");
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>Two instances with the same database, for a running cluster and for points checked to different levels.</summary>
    private void ConfigureShared(string file, int number, string endpoint)
    {
        var text = _fixture.Programs.Configuration;
        var source =
            $"etcd: {{endpoints: ['{endpoint}'], callTimeout: 10m}}, recipients: [{Points.Identity.Recipient}]";
        _fixture.Programs.Write(
            file,
            $$"""
            clusters:
              - {name: production}
              - {name: living, {{source}} }
              - {name: stored, {{source}} }
              - {name: verified, {{source}}, proof: {binaries: {etcd: {{EtcdVersion.V35.Folder}} } } }
            schedule: {backup: never, proof: never, check: never, drill: never}
            service:
              listen: {{_fixture.AddressOf(number)}}
              login: {tokenFile: token}
              database: database
              takeOver: 30s
              proofsAtOnce: 2
            {{text[text.IndexOf("store:", StringComparison.Ordinal)..]}}
            """
        );
    }

    /// <summary>Starts the service, and kills it as soon as all of these jobs are running.</summary>
    private async Task KillInAsync(params string[] works)
    {
        await using var service = _fixture.Start();
        await _fixture.UntilAtWorkAsync(works);
        await service.EndAsync(Signals.Kill);
    }

    /// <summary>The log text for a finished job.</summary>
    private static string[] EndsOf(string work) => [$"{work} done in", $"{work} failed after"];

    private async Task<RecoveryPoint> BackupAsync(string cluster)
    {
        _fixture.Programs.Clock = TimeProvider.System;
        var run = await _fixture.Programs.RunAsync(
            ServiceProgram.RunAsync,
            "backup",
            cluster,
            "--config",
            "first.yaml"
        );
        Assert.True(run.ExitCode == 0, run.ToString());
        return (await ListAsync(cluster))[0].Point;
    }

    /// <summary>The points of a cluster, newest first.</summary>
    private async Task<IReadOnlyList<CatalogEntry>> ListAsync(string cluster)
    {
        var catalog = new Catalog(Points.Store, LayoutOf(cluster), [Points.SigningKey.Public]);
        return (await catalog.ListAsync(CancellationToken.None)).Points;
    }

    /// <summary>The process that holds the lease of a cluster.</summary>
    private async Task<int?> HolderAsync(string cluster)
    {
        var leases = new StoreLeases(Points.Store, LayoutOf(cluster), new LinuxLeaseHolders(), TimeProvider.System);
        return (await leases.FindHeldAsync(CancellationToken.None))?.Holder.ProcessId;
    }

    private StoreLayout LayoutOf(string cluster) => Points.Layout with { Cluster = ClusterName.Parse(cluster) };
}
