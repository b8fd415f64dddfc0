using Dr.Application.Recovery;
using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Opening;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Volumes.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

/// <summary>A claim that keeps its surviving files is a success, but only if Dr knows that they are its own.</summary>
[Slow]
public sealed class SurvivingStorageTests : IAsyncDisposable
{
    // The point has all objects of the server, so it is not the shared one.
    private readonly SharedApiServer _servers = new();

    [Fact]
    public async Task Surviving_files_are_kept_with_exit_code_0_and_doubtful_ones_are_not_checked()
    {
        using var lab = await VolumeFixture.StartAsync(_servers);
        var (server, space) = (await _servers.GetAsync(), lab.Space);
        lab.Programs.Reconfigure("    volumes:", $"    objects: {{kubeconfig: {server.Kubeconfig}}}\n    volumes:");
        foreach (
            var claim in (string[])
                ["released", "bare", "recreated", "used", "emptied", "unmounted", "redeployed", "folders"]
        )
        {
            await lab.AddAsync(claim);
        }

        await lab.ShellAsync("mount -t tmpfs disk unmounted; echo orders >unmounted/content");
        string point;
        try
        {
            point = await lab.BackUpAsync();
        }
        finally
        {
            await lab.ShellAsync("umount unmounted");
        }

        await lab.ShellAsync("echo newer >released/random; rm emptied/random");
        await lab.UseAsync("used");
        await lab.UseAsync("emptied", pod: "other");
        await lab.ShellAsync("rm folders/random; mkdir folders/sub");
        foreach (var claim in (string[])["recreated", "redeployed"])
        {
            await lab.DeleteAsync($"pv/{space}-{claim}");
            await lab.DeleteAsync($"pvc/{claim}");
        }

        // A creation time has whole seconds.
        await lab.ShellAsync("now=$(date +%s); while [ $(date +%s) = $now ]; do sleep 0.05; done");
        await lab.AddAsync("recreated");
        await lab.AddAsync("redeployed");
        foreach (var claim in (string[])["released", "bare", "recreated", "unmounted"])
        {
            await lab.DeleteAsync($"pvc/{claim}");
        }

        var released = await RestoreAsync("released", "volumes");

        AssertKept(released);
        Assert.Equal("newer", await lab.ShellAsync("cat released/random"));
        Assert.Equal([$"{space}-released"], released.Volumes!.ReattachedVolumes);
        AssertKept(await RestoreAsync("used", "volumes"));
        AssertKept(await RestoreAsync("bare"));
        AssertNotChecked(await RestoreAsync("emptied", "volumes"));
        AssertNotChecked(await RestoreAsync("unmounted", "volumes"));
        AssertNotChecked(await RestoreAsync("recreated"));
        AssertNotChecked(await RestoreAsync("redeployed", "volumes"));
        Assert.False((await RestoreAsync("folders", "volumes")).Rows[^1].IsKept);
        Assert.Equal("random", (await lab.ShellAsync("ls folders")).Trim());

        Task<RestoreReport> RestoreAsync(string claim, params string[] more) =>
            RunAsync(lab, server, point, claim, ["objects", .. more]);
    }

    [Fact]
    public async Task A_claim_that_a_killed_refill_has_left_held_keeps_its_snapshot_and_is_not_called_restored_without_files()
    {
        using var lab = await VolumeFixture.StartAsync(_servers);
        var (server, space) = (await _servers.GetAsync(), lab.Space);
        lab.Programs.Reconfigure("    volumes:", $"    objects: {{kubeconfig: {server.Kubeconfig}}}\n    volumes:");
        await lab.AddAsync("data");
        await lab.AddAsync("other");
        await lab.BackUpAsync();
        await lab.DeleteAsync("pvc/data");
        await server.ApplyAsync(
            $$"""
            {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: {{space}}, annotations: {dr-restore/held-by: run} },
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi} } } }
            """,
            VolumeFixture.Cancellation
        );

        var backup = (await lab.RunAsync(3, "dr-service backup production --json")).Json;

        Assert.Contains($"volumes.not-captured {space}/data", VolumeFixture.Codes(backup));
        Assert.Contains(
            "random",
            (await lab.RunAsync(0, $"dr-restore ls latest volumes:{space}/data")).Out,
            StringComparison.Ordinal
        );
        var report = await RunAsync(lab, server, $"{backup["id"]}", "data", ["objects"]);
        Assert.Equal(
            ItemState.NotRestored,
            report.Rows.Single(row => row.Name == $"PersistentVolumeClaim/{space}/data").State
        );
    }

    public ValueTask DisposeAsync() => _servers.DisposeAsync();

    private static void AssertKept(RestoreReport report)
    {
        Assert.True(report.Outcome is null, string.Join('\n', report.Problems));
        Assert.True(report.Rows[^1] is { State: ItemState.Reached, IsKept: true, Moment: null, Reason: not null });
    }

    private static void AssertNotChecked(RestoreReport report) =>
        Assert.Equal((ErrorCode.Degraded, ItemState.NotChecked), (report.Outcome, report.Rows[^1].State));

    // The inventory of `restore`, but with this machine as the node: the command itself reaches nodes only by SSH.
    private static async Task<RestoreReport> RunAsync(
        VolumeFixture lab,
        ApiServer server,
        string point,
        string claim,
        string[] parts
    )
    {
        var (points, cancellation) = (lab.Programs.Points, VolumeFixture.Cancellation);
        var node = new HostEntry($"{lab.Space}-a", "127.0.0.1", HostEntry.Local, lab.PathOf("host-a")) { Roles = [] };
        var inventory = new Inventory(ClusterName.Parse("production"), [node])
        {
            Objects = new ObjectsInventory
            {
                Kubeconfig = server.Kubeconfig,
                Select = [$"PersistentVolumeClaim/{lab.Space}/{claim}"],
                IsTargeted = true,
                Volumes = VolumeMode.Keep,
                Wait = TimeSpan.Zero,
            },
            Volumes = new VolumesInventory { Kubeconfig = server.Kubeconfig, KeepsFiles = true },
        };
        var source = new RestoreSource.FromPoint(
            await points.Catalog.OpenAsync(RecoveryPointId.Parse(point), cancellation),
            new PointReader(points.Store, points.Layout, [points.Identity])
        );
        var restore = new ClusterRestore(
            new RestoreSetup(lab.PathOf("state/runs"), TimeProvider.System, points.Random, points.Silent),
            lab.Programs.Modules
        );
        return await restore.RunAsync(
            await restore.PlanAsync(inventory, source, parts, cancellation),
            source,
            cancellation
        );
    }
}
