using Dr.EndToEnd.Tests.Kit;
using Dr.Segments;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>An undo loses nothing that the cluster still has, and shows none of its secrets.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class UndoSafetyTests : ShopCluster
{
    private const string Claim = """
        {apiVersion: v1, kind: List, items: [
          {apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce],
            persistentVolumeReclaimPolicy: Delete, csi: {driver: disks.example, volumeHandle: one}}},
          {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: shop},
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}},
          {apiVersion: v1, kind: Pod, metadata: {name: db, namespace: shop},
            spec: {nodeName: worker, containers: [{name: main, image: none}], volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]}}]}
        """;

    private protected override ApiServerOptions Options =>
        new() { Controllers = [.. base.Options.Controllers, "persistentvolume-binder", "pvc-protection"] };

    [Fact]
    public async Task A_terminating_claim_keeps_its_volume_and_its_pod()
    {
        await Server.ApplyAsync(Claim, Cancellation);
        await KubectlAsync("-n shop wait pvc/data --for=jsonpath={.status.phase}=Bound");
        await Stage.BackUpAsync(Cancellation);
        await KubectlAsync("-n shop delete pvc data --wait=false");

        (await RunAsync("restore pod/db -n shop --from latest --overwrite --yes")).AssertError(
            1,
            "add pvc/shop/data",
            "kubectl patch pv disk"
        );
        (await RunAsync("restore pvc/data -n shop --from latest --yes")).AssertExitCode(0);

        var uid = await KubectlAsync("-n shop get pvc data -o jsonpath={.metadata.uid}");
        Assert.Equal(
            $"Bound,Retain,{uid}",
            await KubectlAsync(
                "get pv disk -o jsonpath={.status.phase},{.spec.persistentVolumeReclaimPolicy},{.spec.claimRef.uid}"
            )
        );
        Assert.Empty(await KubectlAsync("-n shop get pvc/data pod/db -o jsonpath={..deletionTimestamp}"));

        await KubectlAsync("""patch pv disk -p {"spec":{"persistentVolumeReclaimPolicy":"Delete"}}""");
        await KubectlAsync("delete namespace shop --wait=false");
        (await RunAsync("restore namespace/shop --from latest --yes")).AssertError(
            1,
            "first keep the disks",
            "kubectl patch pv disk"
        );
    }

    [Fact]
    public async Task Overwritten_objects_are_kept_encrypted_and_a_refusal_quotes_no_password()
    {
        await DeployAsync("Old");
        await Stage.BackUpAsync(Cancellation);
        await KubectlAsync("-n shop delete pod/tool job/migrate --cascade=background");
        await DeployAsync("New");
        await KubectlAsync("""-n shop patch secret login -p {"stringData":{"password":"Xq7vLp2wUnstored"}}""");
        await KubectlAsync("""-n shop patch configmap settings -p {"data":{"colour":"blue"}}""");

        var run = (await RunAsync("restore namespace/shop --from latest --overwrite --yes")).AssertExitCode(3);

        Assert.Equal("old", await PasswordAsync("shop"));
        Assert.Contains("field is immutable", run.Output + run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("Xq7vLp2w", run.Output + run.Error, StringComparison.Ordinal);
        var folder = Assert.Single(Directory.GetDirectories(Stage.Folder, "replaced", SearchOption.AllDirectories));
        Assert.Contains(folder, run.Output + run.Error, StringComparison.Ordinal);
        var script = $"""
            ! grep -r Xq7vLp2w .. && for file in objects/secrets/*/*/* objects/configmaps/*/*/*; do
              age -d -i {Stage.Identity} "$file" | zstd -d | {StockTools.Kubectl} --kubeconfig {Server.Kubeconfig} replace -f -
            done
            """;
        (await StockTools.RunAsync("sh", ["-c", script], folder: folder, cancellationToken: Cancellation)).Succeeded();
        Assert.Equal(
            ("obsolete= settings=blue", "Xq7vLp2wUnstored"),
            (await SettingsAsync("shop"), await PasswordAsync("shop"))
        );

        Task DeployAsync(string version)
        {
            var pod =
                $"restartPolicy: Never, containers: [{{name: main, image: none, env: [{{name: ANY, value: Xq7vLp2w{version}}}]}}]";
            return Server.ApplyAsync(
                $$"""
                {apiVersion: v1, kind: List, items: [
                  {apiVersion: v1, kind: Pod, metadata: {name: tool, namespace: shop}, spec: { {{pod}} } },
                  {apiVersion: batch/v1, kind: Job, metadata: {name: migrate, namespace: shop}, spec: {template: {spec: { {{pod}} } } } }]}
                """,
                Cancellation
            );
        }
    }

    [Fact]
    public async Task A_point_does_not_hide_the_deletions_before_it()
    {
        using var service = await Objects.FollowAsync(Cancellation);
        await KubectlAsync("-n shop delete configmap obsolete");
        await Waiting.UntilAsync(
            "a point is taken",
            Waiting.WaitTimeout,
            async stop => (await Stage.BackUpAsync(stop)).ExitCode == 0,
            Cancellation
        );
        var moment = RestoreMoment.Text(DateTimeOffset.UtcNow);
        await KubectlAsync("-n shop delete configmap settings");

        // This waits until the deletion is stored.
        (await RunAsync("restore cm/settings -n shop --dry-run")).AssertExitCode(0);
        var report = (await RunAsync($"restore namespace/shop --at {moment} --yes --json")).AssertExitCode(3).Json;

        Assert.Equal("settings=red", await SettingsAsync("shop"));
        Assert.Equal(
            "ConfigMap/shop/obsolete",
            $"{Assert.Single(report["rows"]!.AsArray(), row => $"{row!["state"]}" != "reached")!["name"]}"
        );
        Assert.Contains("objects.history-unread", $"{report}", StringComparison.Ordinal);
        Assert.NotNull((await RunAsync("history namespace/shop --json")).Json["unknownBefore"]!["objects"]);
    }
}
