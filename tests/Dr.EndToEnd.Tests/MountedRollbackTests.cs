using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>The rollback of CSI volumes on a real kubelet.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class MountedRollbackTests : IAsyncDisposable
{
    private const string Rollback = "dr-restore rollback namespace/media --kubeconfig admin.conf --yes --from";
    private const string Files = "/photos/text /archive/text /single/text";

    private readonly KubeadmSite _site = new() { HasApiServer = true };

    [Fact]
    public async Task Used_exclusive_deleted_and_later_claims_are_rolled_back_after_a_kill_and_come_back_with_the_undo()
    {
        await _site.CreateAsync("1", "--no-endpoint");
        using var driver = _site.StartDriver();
        await _site.ApplyAsync("csi.yaml");
        await MountNewClaimAsync("single", "single", "ReadWriteOncePod");
        await InPodAsync($"echo good | tee {Files}");
        await _site.ProtectAsync();
        await MountNewClaimAsync("later", "photos", "ReadWriteOnce");
        await _site.KubectlAsync("-n", "media", "delete", "pvc", "photos");
        await InPodAsync($"echo bad | tee {Files}");

        await _site.KillAfterAsync($"{Rollback} latest", "volumes/prefill");
        Assert.Equal(
            "good",
            await InPodAsync($"echo last | tee {Files} >/dev/null; cat /archive/.dr-restore-*/changes/*/text")
        );
        var run = _site.NewestRun;
        await _site.KillAfterAsync($"dr-restore resume {run}", "volumes/store");
        await RunAsync($"dr-restore resume {run}");
        await RunAsync($"dr-restore resume {run}");
        Assert.Equal("good\ngood\ngood", await InPodAsync($"cat {Files}"));
        Assert.Equal(
            "archive photos single",
            await _site.KubectlAsync("-n", "media", "get", "pvc", "-o", "jsonpath={.items[*].metadata.name}")
        );

        await RunAsync($"{Rollback} {run}");
        Assert.Equal("last\nlast\nlast", await InPodAsync($"cat {Files}"));

        await _site.KillAfterAsync($"{Rollback} latest", "volumes/store");
        await RunAsync($"{Rollback} {_site.NewestRun}");
        Assert.Equal("last\nlast\nlast", await InPodAsync($"cat {Files}; find /archive -name '.dr-restore-*'"));
        Assert.DoesNotContain("dr-fill", await _site.KubectlAsync("get", "pods,pvc", "-A"), StringComparison.Ordinal);
        await RunAsync("dr-service backup prod");
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private async Task RunAsync(string line)
    {
        var result = (await _site.RunAsync(line)).AssertExitCode(0);
        TestContext.Current.TestOutputHelper?.WriteLine(result.Error);
    }

    private Task<string> InPodAsync(string script) =>
        _site.KubectlAsync("-n", "media", "exec", "deploy/gallery", "--", "sh", "-ec", script);

    private async Task MountNewClaimAsync(string claim, string directory, string mode)
    {
        await File.WriteAllTextAsync(
            _site.File("claim.yaml"),
            $$"""
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: {{claim}}, namespace: media}
            spec: {accessModes: [{{mode}}], storageClassName: replicated, resources: {requests: {storage: 1Gi} } }
            """,
            TestContext.Current.CancellationToken
        );
        await _site.ApplyAsync(_site.File("claim.yaml"));
        var patch = $$"""
            spec:
              template:
                spec:
                  containers: [{name: gallery, volumeMounts: [{name: {{directory}}, mountPath: /{{directory}} }]}]
                  volumes: [{name: {{directory}}, persistentVolumeClaim: {claimName: {{claim}} } }]
            """;
        await _site.KubectlAsync("-n", "media", "patch", "deploy/gallery", "-p", patch);
        await _site.KubectlAsync("-n", "media", "rollout", "status", "deploy/gallery", "--timeout=5m");
    }
}
