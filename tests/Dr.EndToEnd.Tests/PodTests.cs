using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The image of deploy/container and the manifests of deploy/kubernetes, in a cluster that runs them.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class PodTests(SharedLab labs)
{
    private const string BackupsLeft =
        "select count(*) from dr_queue.job where statename in ('Enqueued', 'Scheduled', 'Processing') and arguments::text like '%Backup%'";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_service_protects_its_own_cluster_from_a_pod_and_a_second_pod_takes_over_a_failed_backup()
    {
        var lab = await labs.GetAsync();
        await using var machines = await RealMachines.OfAsync(lab, Cancellation);
        await using var members = await LabCluster.StartAsync(machines, Cancellation);
        await using var plane = await ControlPlane.StartAsync(lab, members, servers: null, Cancellation);
        await machines.ShellAsync("node1", "systemctl start kube-controller-manager kube-scheduler", Cancellation);
        await using var store = await MinioServer.StartAsync(lab, Cancellation);
        await using var database = await PostgresServer.StartAsync(lab, Cancellation);
        await using var stage = Stage.Create([]);
        stage.Prefix = lab.Inside();
        // why: this machine's proxy is unreachable from there
        stage.Environment["no_proxy"] = Lab.Outside;
        var site = new PodSite(stage, plane, members, store, database);
        await site.PrepareAsync(Cancellation);
        var image = await PodSite.BuildImageAsync(Cancellation);
        await using var worker = await LabWorker.StartAsync(lab, plane, Lab.Servers, Cancellation);
        await worker.LoadAsync(image, Cancellation);
        await machines.ShellAsync(Lab.Servers, $"install -d -o 10001 -g 10001 -m 700 {PodSite.State}", Cancellation);

        await site.ApplyAsync(PodSite.Alone, Cancellation);
        await ProtectsAsync(site, stage);

        await site.DoAsync(Cancellation, "scale", "deployment/dr-service", "--replicas=0");
        await using var second = await LabWorker.StartAsync(lab, plane, Lab.Spare, Cancellation);
        await second.LoadAsync(image, Cancellation);
        await site.AwaitAsync("", Cancellation, "get", "pods", "--output=name");
        var dead = await DiesInBackupAsync(site, machines);
        try
        {
            await site.LetLeaseEndAsync(Cancellation);
            await Waiting.UntilAsync(
                "the other pod has done the backup",
                Waiting.WaitTimeout,
                async token => await database.AskAsync(BackupsLeft, token) == "0",
                Cancellation
            );
            await OpensAsync(stage);
            var list = (await stage.Restore("list", "--json").RunAsync(Cancellation)).AssertExitCode(0).Json;
            Assert.Single(list["points"]!.AsArray());
        }
        finally
        {
            await machines.PowerOnAsync(dead, CancellationToken.None);
        }
    }

    /// <summary>
    /// A new cluster gets its first point at once, and the pod proves it. The point is read from outside, with the escrowed keys.
    /// </summary>
    private static async Task ProtectsAsync(PodSite site, Stage stage)
    {
        await Waiting.UntilAsync(
            "the pod has made a point and proven it",
            Waiting.WaitTimeout,
            async token => (await stage.Restore("show", "latest-proven").RunAsync(token)).ExitCode == 0,
            Cancellation
        );
        await OpensAsync(stage);
        var shown = (await stage.Restore("show", "latest", "--json").RunAsync(Cancellation)).AssertExitCode(0).Json;
        var held = shown["manifest"]!["sources"]!;
        Assert.NotNull(held["etcd"]);
        Assert.NotNull(held["objects"]);
        var check = await site.DoAsync(Cancellation, "exec", "deploy/dr-service", "--", "dr-service", "check");
        Assert.Contains("production", check, StringComparison.Ordinal);
    }

    private static async Task OpensAsync(Stage stage) =>
        (await stage.Restore("verify", "latest", "--depth", "opened").RunAsync(Cancellation)).AssertExitCode(0);

    /// <summary>
    /// Runs two pods on two machines, and cuts the power of the one that is running the due backup. Returns that machine.
    /// </summary>
    private static async Task<string> DiesInBackupAsync(PodSite site, RealMachines machines)
    {
        using var held = site.HoldBackups(machines);
        await site.ApplyAsync(PodSite.Several, Cancellation);
        var nodes = await site.DoAsync(Cancellation, "get", "pods", "--output=jsonpath={.items[*].spec.nodeName}");
        Assert.Equal([Lab.Servers, Lab.Spare], nodes.Split(' ').Order(StringComparer.Ordinal));
        var busy = await site.FindBusyAsync(Cancellation);
        await machines.PowerOffAsync(busy, Cancellation);
        return busy;
    }
}
