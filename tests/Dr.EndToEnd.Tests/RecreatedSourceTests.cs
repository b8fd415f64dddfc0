using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Sources.Kubernetes.Order;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>
/// The machine that runs a restore is lost midway, and the run had claimed no host. The commands in docs/guides/resume-restore.md
/// are run as written on another machine, which has the same keys and store but no journal of the run.
/// </summary>
[Slow]
public sealed class RecreatedSourceTests
{
    private const string Page = "../docs/guides/resume-restore";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_database_half_loaded_by_a_lost_machine_is_fully_restored_by_the_documented_steps()
    {
        await using var server = await MariaDbServer.StartAsync(Dataset.Roomy, Cancellation);
        await server.ExecuteAsync("CREATE DATABASE cattle CHARACTER SET utf8mb3", null, Cancellation);
        await Dataset.FilledCattle.LoadAsync(server, "cattle", Cancellation);
        var fingerprint = await SchemaFingerprint.OfAsync(server, "cattle", Cancellation);
        await using var lost = DatabaseStage.Create(server, "cattle");
        (await lost.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await server.ExecuteAsync("DROP DATABASE cattle", null, Cancellation);
        lost.Aim(server);
        await KillAsync(lost.Stage.RunOf(), line => line.Point == "begin mysql/indexes");
        await using var other = lost.Copy();
        other.Aim(server);
        var workstation = new Workstation(other.Stage);
        File.Copy(other.Stage.Machines.Inventory, other.Stage.File("inventory.yaml"));
        workstation.PutMariaDb(server, "new-database.cnf");

        await PageRun.FollowPartAsync(Page, "Start a database restore again", workstation, Cancellation);

        SchemaFingerprint.Same(fingerprint, await SchemaFingerprint.OfAsync(server, "cattle", Cancellation));
    }

    [Fact]
    public async Task Objects_half_written_by_a_lost_machine_are_fully_restored_by_the_documented_steps()
    {
        await using var source = await ApiServer.StartAsync(cancellationToken: Cancellation);
        await ObjectDataset.LoadAsync(source, Cancellation);
        await source.CreateAsync([await PartOfWebAsync(source), .. BehindWorkloads()], Cancellation);
        await using var lost = ObjectStage.Create(source);
        (await lost.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await using var target = await ApiServer.StartAsync(cancellationToken: Cancellation);
        File.WriteAllLines(lost.Stage.File("inventory.yaml"), Inventory(target, "keep"));
        string[] run = ["run", "latest", "--inventory", "inventory.yaml", "--only", "objects", "--yes"];
        await KillAsync(
            lost.Stage.Restore(run),
            line => line.Point == "note objects/load" && line.Text.StartsWith($"{RestoreStage.CustomResources}:")
        );
        await using var other = lost.Stage.Copy();
        var workstation = new Workstation(other);
        workstation.Write("inventory.yaml", Inventory(target, "keep"));

        await PageRun.FollowPartAsync(Page, "Start an object restore again", workstation, Cancellation);
        workstation.Write("inventory.yaml", Inventory(target, "update"));
        await PageRun.FollowPartAsync(Page, "Finish the kept objects", workstation, Cancellation);

        var runs = Directory.GetDirectories(other.File("state/runs")).Order(StringComparer.Ordinal).ToList();
        Assert.Contains("lacks Deployment web", $"{Report(runs[0])["findings"]}", StringComparison.Ordinal);
        var seen = Report(runs[1])["objects"]!;
        Assert.Equal((int)seen["objects"]!, (int)seen["equal"]! + (int)seen["parked"]!);
        string[] ask = ["-n", "shop-data", "get", "cronjob", "nightly-report", "-o", "jsonpath={.spec.suspend}"];
        Assert.Equal("false", (await target.KubectlAsync(ask, Cancellation)).Succeeded().Output);
    }

    private static async Task KillAsync(ProgramCall run, Func<ProgressLine, bool> at)
    {
        using var restore = RunningProgram.Start(run);
        Assert.True(await restore.ReachesAsync(at, Cancellation), "it ended before");
        Assert.Equal(137, (await restore.KillAsync(Cancellation)).ExitCode);
    }

    private static string[] Inventory(ApiServer target, string existing) =>
        [$"cluster: {Stage.Cluster}", $"objects: {{kubeconfig: {target.Kubeconfig}, existing: {existing}}}"];

    private static JsonNode Report(string run) => JsonNode.Parse(File.ReadAllText(Path.Combine(run, "report.json")))!;

    /// <summary>It is written before its owner, and linked at the end of a run.</summary>
    private static async Task<NewObject> PartOfWebAsync(ApiServer server)
    {
        string[] ask = ["-n", "shop", "get", "deployment", "web", "-o", "jsonpath={.metadata.uid}"];
        var uid = (await server.KubectlAsync(ask, Cancellation)).Succeeded().Output;
        var owner = $$"""{"apiVersion": "apps/v1", "kind": "Deployment", "name": "web", "uid": "{{uid}}"}""";
        return new NewObject(
            "/api/v1/namespaces/shop/configmaps",
            $$"""{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "part", "ownerReferences": [{{owner}}]} }"""
        );
    }

    // why so many: they are written after the workloads, and must take long enough for the kill to arrive
    private static IEnumerable<NewObject> BehindWorkloads() =>
        from number in Enumerable.Range(0, 1500)
        select new NewObject(
            "/apis/old.example/v1/namespaces/default/legacies",
            $$"""{"apiVersion": "old.example/v1", "kind": "Legacy", "metadata": {"name": "late-{{number}}"} }"""
        );
}
