using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The Patroni pair of <c>deploy/lab/kubeadm/databases.yaml</c> on CSI volumes, with pgBackRest.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class ReplicatedPatroniTests : IAsyncDisposable
{
    private const string Patronictl = "patronictl -c /settings/patroni.yaml";
    private const string Claims = "pvc/pair/data-patroni-0 pvc/pair/data-patroni-1 --overwrite";

    private readonly KubeadmSite _site = new() { HasApiServer = true };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private LabPostgres Leader => new(_site, "leader.pair");

    private LabPostgres Replica => new(_site, "replica.pair");

    // One test, because a cluster takes minutes to create.
    [Fact]
    public async Task The_pair_serves_replicates_and_archives_after_each_of_three_restores_of_one_point()
    {
        await _site.CreateAsync("1");
        using var driver = _site.StartDriver();
        await DeployAsync();
        await WorkAsync("point");
        await SucceedAsync(
            $"dr-service init --discover --kubeconfig admin.conf --name prod --store-directory {_site.File("backups")} --to dr.yaml --yes"
        );
        await SucceedAsync("dr-service backup prod");
        await WorkAsync("mistake");
        await _site.LabAsync(
            "ssh",
            "1",
            "find /srv/archive -type f -name '0*' ! -name '*.tmp' -exec sha256sum {} + >/root/archived"
        );

        await ScaleAsync(0);
        await SucceedAsync(Restore(Claims));
        await ScaleAsync(2);
        await AssertSetBackAsync("first");
        await FailOverAsync();
        await WorkAsync("failover");

        await ScaleAsync(0);
        await KillDuringRecoveryAsync();
        await SucceedAsync($"dr-restore resume {_site.NewestRun}");
        await ScaleAsync(2);
        await AssertSetBackAsync("second");
        await InLeaderAsync("! ls -A /data | grep ^.dr-");

        await _site.KubectlAsync("delete", "namespace", "pair");
        var report = (await SucceedAsync(Restore("namespace/pair --json"))).Json;
        Assert.True((bool?)Assert.Single(report["volumes"]!["databases"]!.AsArray())!["isServing"]);
        await AssertSetBackAsync("third");
        await _site.LabAsync("ssh", "1", "sha256sum --check /root/archived");

        var clone = (await _site.RunAsync(Restore("namespace/pair --as copy"))).AssertExitCode(3);
        Assert.Contains(
            "copy/data-patroni-0: PostgreSQL may write to the archive",
            clone.Output,
            StringComparison.Ordinal
        );
        Assert.Empty(await _site.KubectlAsync("-n", "copy", "get", "pods", "-o", "name"));
    }

    public async ValueTask DisposeAsync()
    {
        await _site.PrintLogAsync("pair", "patroni-0");
        await _site.PrintLogAsync("pair", "patroni-1");
        await _site.DisposeAsync();
    }

    private static string Restore(string what) =>
        $"dr-restore restore {what} --from latest --kubeconfig admin.conf --yes";

    private async Task DeployAsync()
    {
        await _site.LabAsync("load-image", "postgres", "1");
        await _site.LabAsync("ssh", "1", "install -d -o 5432 /srv/archive");
        await _site.ApplyAsync("databases.yaml");
        await _site.KubectlAsync("delete", "namespace", "bank", "ledger");
        await Replica.WaitForAsync("true");
        await InLeaderAsync(
            $"{Patronictl} edit-config --force --quiet -p archive_mode=on -p 'archive_command=pgbackrest archive-push %p' -s check_timeline=true"
                + " -s 'postgresql.recovery_conf.restore_command=pgbackrest archive-get %f %p'"
        );
        await ScaleAsync(0);
        var patch = await File.ReadAllTextAsync(
            Path.Combine(Path.GetDirectoryName(Lab.KubeadmScript)!, "archive.yaml"),
            Cancellation
        );
        await _site.KubectlAsync("-n", "pair", "patch", "statefulset/patroni", "-p", patch);
        await ScaleAsync(2);
        await Leader.WaitForAsync("NOT pg_is_in_recovery()");
        await InLeaderAsync("pgbackrest stanza-create");
        await Leader.QueryAsync("CREATE TABLE mark (name text)");
    }

    private async Task ScaleAsync(int replicas)
    {
        await _site.KubectlAsync("-n", "pair", "scale", "statefulset/patroni", $"--replicas={replicas}");
        if (replicas == 0)
        {
            await _site.KubectlAsync(
                "-n",
                "pair",
                "wait",
                "--for=delete",
                "pod/patroni-0",
                "pod/patroni-1",
                "--timeout=5m"
            );
        }
    }

    // Each check ends a WAL segment, so the position moves by far more than Patroni allows a new leader to lag.
    private async Task WorkAsync(string mark)
    {
        await Leader.WaitForAsync("NOT pg_is_in_recovery()");
        await Leader.QueryAsync($"INSERT INTO mark VALUES ('{mark}')");
        await Replica.WaitForAsync($"pg_is_in_recovery() FROM mark WHERE name = '{mark}'");
        await InLeaderAsync("for round in 1 2 3; do pgbackrest --archive-timeout=200 check; done");
    }

    private async Task AssertSetBackAsync(string mark)
    {
        const string Marks = "SELECT string_agg(name, ' ' ORDER BY name <> 'point') FROM mark";
        await WorkAsync(mark);
        Assert.Equal($"point {mark}", await Leader.QueryAsync(Marks));
        Assert.Equal($"point {mark}", await Replica.QueryAsync(Marks));
        Assert.Equal("0", await Leader.QueryAsync("SELECT failed_count FROM pg_stat_archiver"));
        await Leader.WaitForAsync("state = 'streaming' FROM pg_stat_replication");
    }

    private async Task FailOverAsync()
    {
        var former = await Leader.QueryAsync("SELECT host(inet_server_addr())");
        await InLeaderAsync($"{Patronictl} failover --force --candidate {await PodAsync("replica")}");
        await Leader.WaitForAsync($"host(inet_server_addr()) <> '{former}'");
    }

    private async Task KillDuringRecoveryAsync()
    {
        using var program = RunningProgram.Start(_site.Call(Restore(Claims)));
        await _site.LabAsync(
            "ssh",
            "1",
            "timeout 280 sh -c 'until ls /var/lib/kubelet/pods/*/volumes/*/*/mount/.dr-restore-*/recovering; do sleep 0.05; done 2>/dev/null'"
        );
        var killed = await program.KillAsync(Cancellation);
        Assert.DoesNotContain("end volumes/fill", killed.Error, StringComparison.Ordinal);
    }

    private Task<string> PodAsync(string role) =>
        _site.EventuallyAsync(
            "kubectl",
            "-n",
            "pair",
            "get",
            "pods",
            "-l",
            $"role={role}",
            "-o",
            "jsonpath={.items[0].metadata.name}"
        );

    private async Task InLeaderAsync(string script) =>
        await _site.KubectlAsync("-n", "pair", "exec", await PodAsync("master"), "--", "sh", "-ec", script);

    private async Task<ProgramResult> SucceedAsync(string line) => (await _site.RunAsync(line)).AssertExitCode(0);
}
