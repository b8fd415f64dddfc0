using System.Text;
using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Runs the runbooks for machines as written, on machines that boot.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class RunbookMachineTests(SharedLab labs, SharedSource sources, SharedMariaDb databases)
{
    private const string Objects = "Objects into another cluster";
    private const string Sealed = "for-one-reader-alone";
    private const string GiveUp = "rm -f /var/lib/dr/.dr/claim.json /var/lib/dr/.dr/run-*";
    private const string Flannel = "/v2/keys/coreos.com/network";
    private const string PackagesUnit = """
        printf '[Service]\nExecStart=/usr/bin/etcd\n' >/etc/systemd/system/etcd.service
        """;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_lost_cluster_is_restored_by_its_runbook()
    {
        var lab = await labs.GetAsync();
        // why: the new worker is not needed before the disaster, and preparing it takes ten seconds
        var preparing = LabWorker.PrepareAsync(lab, Lab.Spare, Cancellation);
        await using var machines = await RealMachines.OfAsync(lab, Cancellation);
        await using var members = await LabCluster.StartAsync(machines, Cancellation);
        await using var servers = await LabServers.StartAsync(lab, Cancellation);
        await using var plane = await ControlPlane.StartAsync(lab, members, servers, Cancellation);
        var rows = await servers.RowsAsync(Cancellation);
        string[] letter = ["create", "configmap", "letter", "--from-literal=text=written before the fire"];
        (await plane.KubectlAsync("node1", letter, Cancellation)).Succeeded();
        string[] envelope = ["create", "secret", "generic", "letter", $"--from-literal=text={Sealed}"];
        (await plane.KubectlAsync("node1", envelope, Cancellation)).Succeeded();
        string[] deployment = ["create", "deployment", "post", $"--image={LabWorker.Image}", "--", "sleep", "infinity"];
        (await plane.KubectlAsync("node1", deployment, Cancellation)).Succeeded();
        await using var heir = await preparing;
        await using var flannel = await LabFlannel.StartAsync(lab, members, Cancellation);
        await using var worker = await LabWorker.StartAsync(lab, plane, Lab.Servers, Cancellation);
        await using var rancher = await LabRancher.StartAsync(lab, Cancellation);
        await using var stage = await members.CaptureAsync(plane, servers, Cancellation);
        string[] run = ["run", "latest", "--inventory", plane.Inventory, "--yes", "--json"];

        await plane.BurnAsync(Cancellation);
        await rancher.BurnAsync(Cancellation);
        await servers.BurnAsync(Cancellation);
        await worker.BurnAsync(Cancellation);
        await flannel.MoveAsync(Lab.Spare, Cancellation);
        await members.BurnAsync(Cancellation);
        var workstation = new Workstation(stage);
        workstation.MoveInto(lab);
        File.Copy(plane.Inventory, stage.File("inventory.yaml"));
        stage.Environment["MASTER"] = Lab.Address("node2");

        using (var watch = new ArgumentWatch(pause: 20))
        {
            await PageRun.FollowAsync("whole-cluster-lost", workstation, Cancellation);
            HasNoSecret(watch.Seen, [Sealed, LabServers.Password, .. plane.Secrets, .. Identities(stage)]);
        }

        Assert.Equal(rows, await servers.RowsAsync(Cancellation));
        await ReadsLetterAsync(plane, "node1");
        await ReadsLetterAsync(plane, "node2");
        await RunsPodAsync(plane);
        await servers.LeadToRancherAsync(Cancellation);
        await members.HasNetworkAsync(Cancellation);
        await flannel.HasNetworkAsync(Cancellation);
        Assert.True(File.Exists(lab.Disk("node2") + ControlPlane.Manifest));
        var report = JsonNode.Parse(
            await File.ReadAllTextAsync(Path.Combine(stage.NewestRun, "report.json"), Cancellation)
        )!;
        // the members' certificate already names all of them, but one API server has a new address
        Assert.Equal(1, (int)report["keys"]!["renewed"]!);
        Assert.Equal((3, 3), ((int)report["loadBalancer"]!["routes"]!, (int)report["loadBalancer"]!["proven"]!));

        // a machine that loses power while its keys or services are restored is reported, and a resume continues from there
        await using var untouched = await Mount.ReadOnlyAsync(stage.Store, Cancellation);
        const string StartRancher = $"services/start/rancher@{Lab.Servers}";
        const string StartBalancer = $"services/start/load-balancer@{Lab.Servers}";
        string[] next = [.. run, "--only", "keys,services"];
        foreach (var step in new[] { "keys/place@node2", "services/start/master@node2", StartBalancer })
        {
            using var program = machines.Start(stage.Restore(next));
            var left = await PowerCut.AtAsync(machines, program, step, step.Split('@')[1], Cancellation);
            left.AssertError(1, step, "resume");
            next = ["resume", Path.GetFileName(stage.NewestRun), "--json"];
        }

        // the cluster works without Rancher, so this run completes
        await servers.StartDatabaseAsync(Cancellation);
        using (var program = machines.Start(stage.Restore(next)))
        {
            var left = await PowerCut.AtAsync(machines, program, StartRancher, Lab.Servers, Cancellation);
            Assert.Contains(Lab.Servers, left.AssertExitCode(3).Reported, StringComparison.Ordinal);
        }

        await servers.StartDatabaseAsync(Cancellation);

        // a Rancher that cannot start blocks no other service, and the next resume retries it
        await machines.ShellAsync(
            Lab.Servers,
            $"chmod -x {LabRancher.Program}; systemctl stop {LabRancher.Name}",
            Cancellation
        );
        using (var without = machines.Start(stage.Restore(next)))
        {
            var groups = (await without.EndAsync(Cancellation)).AssertExitCode(3).Json["services"]![
                "groups"
            ]!.AsArray();
            var off = Assert.Single(groups, group => group!["hosts"]!.AsArray().Count == 0);
            Assert.Equal("rancher", (string)off!["role"]!);
        }

        await machines.ShellAsync(Lab.Servers, $"chmod +x {LabRancher.Program}", Cancellation);

        // the run waits for a machine that only loses its link for a while
        using (var rest = machines.Start(stage.Restore(next)))
        {
            Assert.True(
                await rest.ReachesAsync($"begin {StartRancher}", Cancellation),
                "it ended before it started Rancher"
            );
            await machines.CutUnderAsync(rest, Lab.Servers, TimeSpan.FromSeconds(20), Cancellation);
            (await rest.EndAsync(Cancellation)).AssertExitCode(0);
        }

        await ReadsLetterAsync(plane, "node2");

        // the database is restored alone, while the cluster keeps running
        await servers.LoseDatabaseAsync(Cancellation);
        (await RunAsync(stage, machines, [.. run, "--only", "mysql"])).AssertExitCode(0);
        Assert.Equal(rows, await servers.RowsAsync(Cancellation));

        // a permanently lost master does not affect what is already restored: the run is abandoned, and a new one omits that master
        next = [.. run, "--only", "keys,services"];
        using (var last = machines.Start(stage.Restore(next)))
        {
            Assert.True(await last.ReachesAsync("begin services/start/master@node1", Cancellation), "it ended before");
            await last.KillAsync(Cancellation);
        }

        string[] others = [.. Lab.Nodes.Where(node => node != "node1")];
        string[] claimed = [.. others, Lab.Servers, Lab.Spare];
        await Task.WhenAll(claimed.Select(node => machines.ShellAsync(node, GiveUp, Cancellation)));
        plane.WriteInventory(others);
        (await RunAsync(stage, machines, next)).AssertExitCode(0);
        await ReadsLetterAsync(plane, "node2");
        var kubeconfig = await File.ReadAllTextAsync(lab.Disk(Lab.Spare) + LabWorker.Kubeconfig, Cancellation);
        Assert.Contains(Lab.Address("node2"), kubeconfig, StringComparison.Ordinal);

        await machines.PowerCycleAsync(Cancellation);
        await plane.AwaitReadyAsync("node2", Cancellation);
        await ReadsLetterAsync(plane, "node2");
    }

    [Fact]
    public async Task Etcd_and_the_database_are_restored_by_the_runbook_without_Dr()
    {
        var lab = await labs.GetAsync();
        await using var machines = await RealMachines.OfAsync(lab, Cancellation);
        await using var lost = await MariaDbServer.StartAsync(cancellationToken: Cancellation);
        await lost.ExecuteAsync("CREATE DATABASE cattle CHARACTER SET utf8mb3", null, Cancellation);
        await Dataset.FilledCattle.LoadAsync(lost, "cattle", Cancellation);
        var options = new EtcdClusterOptions { Members = 1, ExtraFlags = ["--enable-v2"] };
        await using var source = await SourceClusters.StartAsync(Cancellation, options: options);
        var old = source.Endpoints[0] + Flannel;
        await AskAsync([], "-X", "PUT", "--data", $"value={LabCluster.Range}", $"{old}/config");
        await AskAsync([], "-X", "PUT", "--data", "value=its host&ttl=3600", $"{old}/subnets/10.42.9.0-24");
        await using var stage = Stage.Create(source.Endpoints);
        stage.Configure(settings =>
            settings with
            {
                MySql = [.. DatabaseStage.Access(lost, lost.Root), "schemas: [cattle]"],
            }
        );
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        var (keys, fingerprint) = (
            await new Keyspace(source.Endpoints).KeysAsync(Cancellation),
            await SchemaFingerprint.OfAsync(lost, "cattle", Cancellation)
        );
        await using var target = await MariaDbServer.StartAsync(Dataset.Roomy, Cancellation);
        var workstation = new Workstation(stage);
        workstation.MoveInto(lab);
        workstation.PutMariaDb(target, "new-database.cnf");
        workstation.Put("dr-restore", "false");
        workstation.Put("dr-service", "false");
        workstation.Write("members.txt", [.. Lab.Nodes.Select(node => $"{node} {Lab.Address(node)}")]);
        File.Copy(stage.Identity, stage.File("recovery.age"));
        File.Copy(stage.TrustedKey, stage.File("trusted.pem"));
        // why: etcd packages ship a unit of that name, and systemd refuses to create a second one
        await Task.WhenAll(Lab.Nodes.Select(node => machines.ShellAsync(node, PackagesUnit, Cancellation)));

        await PageRun.FollowAsync("dr-restore-broken", workstation, Cancellation, Objects);

        await RestoredProof.HoldsAsync(machines.Keyspace, keys, Cancellation);
        SchemaFingerprint.Same(fingerprint, await SchemaFingerprint.OfAsync(target, "cattle", Cancellation));
        var made = machines.Keyspace.Endpoints[0] + Flannel;
        Assert.Equal(LabCluster.Range, (string?)(await AskAsync(lab.Inside(), $"{made}/config"))["value"]);
        var subnet = await AskAsync(lab.Inside(), $"{made}/subnets/10.42.9.0-24");
        Assert.Equal("its host", (string?)subnet["value"]);
        // a day, until its host renews it
        Assert.InRange((int)subnet["ttl"]!, 80_000, 86_400);
    }

    [Fact]
    public async Task A_lost_rancher_server_is_restored_by_its_runbook_with_the_files_that_its_container_mounts()
    {
        var lab = await labs.GetAsync();
        await using var rancher = new RancherContainer(lab);
        await rancher.StartAsync(Cancellation);
        await using var machines = await RealMachines.OfAsync(lab, Cancellation);
        await using var stage = Stage.Create([]);
        var recipient = stage.Settings.Recipients[0];
        stage.Configure(settings => settings with { Keys = rancher.Keys(recipient) });
        using (var backup = machines.Start(stage.Service("backup", Stage.Cluster, "--json")))
        {
            (await backup.EndAsync(Cancellation)).AssertExitCode(0);
        }

        var before = await rancher.FingerprintAsync(ofNew: false, Cancellation);
        await rancher.LoseAsync(Cancellation);
        stage.Environment["RANCHER"] = rancher.NewAddress;
        var workstation = new Workstation(stage);
        workstation.MoveInto(lab);
        workstation.Write("inventory.yaml", rancher.Inventory);

        await PageRun.FollowAsync("rancher-server-lost", workstation, Cancellation);

        Assert.StartsWith("running: true", before, StringComparison.Ordinal);
        Assert.Equal(before, await rancher.FingerprintAsync(ofNew: true, Cancellation));
    }

    [Fact]
    public async Task A_drill_follows_its_runbook_while_the_real_cluster_keeps_running()
    {
        var lab = await labs.GetAsync();
        await using var machines = await RealMachines.OfAsync(lab, Cancellation);
        await using var servers = await LabServers.StartAsync(lab, Cancellation);
        await using var stage = await sources.StageAsync();
        await WholePoint.AddDatabaseAsync(stage, await databases.GetAsync(), Cancellation);
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        var alive = new Keyspace((await sources.GetAsync()).Endpoints);
        var before = await alive.RevisionAsync(Cancellation);
        stage.Environment["MEMBERS"] = string.Join(',', Lab.Nodes.Select(node => $"http://{Lab.Address(node)}:2379"));
        var workstation = new Workstation(stage);
        workstation.MoveInto(lab);
        Directory.CreateDirectory(stage.File("rehearsal"));
        // why: a drill passes only if all data of the point is restored, including the database
        workstation.Write(
            "rehearsal/inventory.yaml",
            [.. await File.ReadAllLinesAsync(machines.Inventory, Cancellation), .. servers.Rehearsal]
        );

        await PageRun.FollowAsync("drill", workstation, Cancellation);

        Assert.Equal((5, before), (await alive.HealthyAsync(Cancellation), await alive.RevisionAsync(Cancellation)));
        await RestoredProof.HoldsAsync(machines.Keyspace, await alive.KeysAsync(Cancellation), Cancellation);
    }

    /// <summary>Command lines of this machine and of those in the lab, which share its kernel.</summary>
    private static void HasNoSecret(string seen, IReadOnlyList<string> secrets)
    {
        // why: other tests restore on this machine meanwhile
        Assert.Contains("etcdutl\0snapshot\0restore\0/var/lib/dr/", seen, StringComparison.Ordinal);
        Assert.All(secrets, secret => Assert.DoesNotContain(secret, seen, StringComparison.Ordinal));
    }

    private static IEnumerable<string> Identities(Stage stage) =>
        new[] { stage.Identity, stage.File("escrow/identity.age") }.Select(file =>
            File.ReadLines(file).First(line => line.StartsWith("AGE-SECRET-KEY-1", StringComparison.Ordinal))
        );

    /// <summary>Reads both halves: one in plaintext, and one that is encrypted in etcd.</summary>
    private static async Task ReadsLetterAsync(ControlPlane plane, string node)
    {
        string[] read = ["get", "configmap/letter", "secret/letter", "-o", "jsonpath={.items[*].data.text}"];
        Assert.Equal(
            $"written before the fire {Convert.ToBase64String(Encoding.UTF8.GetBytes(Sealed))}",
            (await plane.KubectlAsync(node, read, Cancellation)).Succeeded().Output
        );
    }

    /// <summary>
    /// Work requested before the disaster completes: a pod is created, which needs a service account with a token, and its container runs
    /// on a machine that is new to the cluster.
    /// </summary>
    private static Task RunsPodAsync(ControlPlane plane) =>
        Waiting.UntilAsync(
            "the deployment's pod runs on its worker",
            Waiting.WaitTimeout,
            async token =>
            {
                string[] pods =
                [
                    "get",
                    "pods",
                    "--selector=app=post",
                    "--output=jsonpath={.items[*].status.hostIP} {.items[*].status.phase}",
                ];
                var message = (await plane.KubectlAsync("node1", pods, token)).Succeeded().Output;
                return message == $"{Lab.Address(Lab.Spare)} Running";
            },
            Cancellation
        );

    /// <summary>Reads a key from a member's v2 store. The given command prefix starts <c>curl</c>.</summary>
    private static async Task<JsonNode> AskAsync(IReadOnlyList<string> before, params string[] words)
    {
        string[] command = [.. before, "curl", "--silent", "--fail", "--noproxy", "*", .. words];
        var result = await StockTools.RunAsync(command[0], command[1..], cancellationToken: Cancellation);
        return JsonNode.Parse(result.Succeeded().Output)!["node"]!;
    }

    private static async Task<ProgramResult> RunAsync(Stage stage, RealMachines machines, params string[] arguments)
    {
        using var program = machines.Start(stage.Restore(arguments));
        return await program.EndAsync(Cancellation);
    }
}
