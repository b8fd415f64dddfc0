using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>A running cluster of three control planes and a worker.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class KubeadmRepairTests : IAsyncDisposable
{
    private readonly KubeadmSite _site = new();

    [Fact]
    public async Task It_is_rolled_back_in_place_has_a_dead_control_plane_replaced_and_still_takes_a_kubeadm_join()
    {
        await _site.CreateAsync("3");
        await _site.ProtectAsync();

        await RollBackAsync();
        await RestoreVolumeAsync();
        await ReplaceAsync();
        await _site.LabAsync("up", "4");
        await _site.LabAsync("join", "4", "--control-plane");

        Assert.Equal("node1 node2 node4 node6 node7", await _site.NodesAsync());
        await _site.AssertWorkloadAnswersAsync();
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    // The worker is not on the command line. It is running, so it must stay.
    private async Task RollBackAsync()
    {
        var dnsPods = await DnsPodsAsync();
        await _site.KubectlAsync("delete", "deployment,service", "web");
        await _site.KubectlAsync("create", "configmap", "later");
        (
            await _site.RunAsync(
                $"dr-restore inventory latest --control-planes {KubeadmSite.Addresses(1, 2, 3)} --to same.yaml"
            )
        ).AssertExitCode(0);
        await File.AppendAllTextAsync(
            _site.File("same.yaml"),
            $"  etcdutl: {Machines.Version.Binary("etcdutl")}\n",
            TestContext.Current.CancellationToken
        );

        (await _site.RunAsync("dr-restore run latest --inventory same.yaml --yes")).AssertError(1, "--in-place");
        var report = (await _site.RunAsync("dr-restore run latest --inventory same.yaml --in-place --yes --json"))
            .AssertExitCode(0)
            .Json;

        Assert.Equal(
            ["default/data-db-0"],
            report["rows"]!.AsArray().Where(row => row!["isKept"] is not null).Select(row => $"{row!["name"]}")
        );
        Assert.Equal("", await _site.KubectlAsync("get", "configmap", "later", "--ignore-not-found"));
        Assert.Equal("node1 node2 node3 node6", await _site.NodesAsync());
        // A DNS pod that kept running would not know the Service yet.
        Assert.Equal(dnsPods.Length, (await DnsPodsAsync()).Except(dnsPods).Count());
        await _site.AssertWorkloadAnswersAsync();
    }

    private async Task<string[]> DnsPodsAsync() =>
        (await _site.KubectlAsync("-n", "kube-system", "get", "pods", "-l", "k8s-app=kube-dns", "-o", "name")).Split(
            '\n'
        );

    private async Task RestoreVolumeAsync()
    {
        const string Restore =
            "dr-restore run latest --inventory same.yaml --only volumes --select PersistentVolumeClaim/default/data-db-0 --yes";
        var captured = await _site.VolumeAsync(1);
        await _site.LabAsync("ssh", "1", "echo later >/srv/data/files/random");
        (await _site.RunAsync(Restore)).AssertError(1, "default/db-0");
        await _site.KubectlAsync("scale", "statefulset/db", "--replicas=0");
        await _site.KubectlAsync("wait", "--for=delete", "pod/db-0", "--timeout=300s");

        (await _site.RunAsync(Restore)).AssertExitCode(0);

        Assert.Equal(captured, await _site.VolumeAsync(1));
        Assert.Equal("later", await _site.LabAsync("ssh", "1", "cat /srv/data.before-*/files/random"));
    }

    private async Task ReplaceAsync()
    {
        await _site.LabAsync("wipe", "3");
        await _site.LabAsync("up", "7");
        (
            await _site.RunAsync(
                $"dr-restore inventory latest --control-planes {KubeadmSite.Addresses(1, 2, 7)} --to replaced.yaml"
            )
        ).AssertExitCode(0);

        var report = (await _site.RunAsync("dr-restore replace node7 --inventory replaced.yaml --yes --json"))
            .AssertExitCode(0)
            .Json;

        Assert.Equal(
            (3, 4),
            ((int)report["etcd"]!["healthy"]!, (int)report["kubeadm"]!["controlPlanePods"]!["ready"]!)
        );
    }
}
