using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>The guides for a kubeadm cluster, without the service.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class GuideKubeadmTests : IAsyncDisposable
{
    private const string NewestPoint = "ls backups/production/points | tail -n 1";
    private readonly KubeadmSite _site = new();

    [Fact]
    public async Task A_cluster_is_backed_up_rebuilt_rolled_back_repaired_and_rehearsed()
    {
        await _site.CreateAsync("1");
        var volume = await _site.VolumeAsync(1);
        using var shell = new PageShell(_site.Folder, _site.Environment);
        var reader = new GuideReader(shell);
        await BackUpAsync(reader);

        var guide = reader.Open("rebuild-kubeadm");
        await _site.LoseAsync(2, 3, 4, 5);
        reader.Examples["10.0.1.11,10.0.1.12,10.0.1.13"] = KubeadmSite.Addresses(2, 3, 4);
        reader.Examples["10.0.1.21"] = KubeadmSite.Addresses(5);
        await reader.RunAsync("mkdir rescue; cp safe/rescue-kit.tar rescue; cd rescue");
        await guide.RunUntilAsync("inventory POINT");
        Assert.Equal(volume, await _site.VolumeAsync(2));
        await _site.AssertWorkloadAnswersAsync();

        await RollBackAsync(reader, guide);
        await ReplaceAsync(reader, guide);
        await RehearseAsync(reader, guide);
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private async Task BackUpAsync(GuideReader reader)
    {
        var guide = reader.Open("back-up-kubeadm");
        (reader.Examples["/backups"], reader.Examples["/media/points"]) = (
            _site.File("backups"),
            _site.File("backups")
        );
        reader.Examples["/media/safe"] = _site.File("safe");
        await guide.RunUntilAsync("shred");
        await reader.RunAsync("mkdir safe; mv rescue-kit.tar safe");
        await guide.RunRestAsync();
        // The service is not running, so no changes are stored.
        await reader.RunAsync("sed -i '/continuous:/d' dr.yaml");
        await reader.Open("rescue-kit").RunRestAsync();
    }

    private async Task RollBackAsync(GuideReader reader, Guide guide)
    {
        await reader.RunAsync("cd ..; sed -i 's/10.78.0.11/10.78.0.12/' dr.yaml; dr-service backup; dr-service prove");
        reader.Examples["POINT"] = await reader.RunAsync(NewestPoint);
        reader.Examples["10.0.0.11,10.0.0.12,10.0.0.13"] = KubeadmSite.Addresses(2, 3, 4);
        reader.Examples["10.0.0.21"] = KubeadmSite.Addresses(5);
        await _site.KubectlAsync("delete", "deployment,service", "web");
        await reader.RunAsync("cd rescue; rm inventory.yaml");
        await guide.RunUntilAsync("cp4=");
        await _site.AssertWorkloadAnswersAsync();
    }

    private async Task ReplaceAsync(GuideReader reader, Guide guide)
    {
        await _site.LabAsync("wipe", "4");
        await _site.LabAsync("up", "7");
        reader.Examples["10.0.0.11,10.0.0.12,cp4=10.0.0.14"] =
            $"{KubeadmSite.Addresses(2, 3)},cp4={KubeadmSite.Addresses(7)}";
        await reader.RunAsync("rm inventory.yaml");
        await guide.RunUntilAsync("--rehearsal");
        Assert.Equal("cp4 node2 node3 node5", await _site.NodesAsync());
    }

    private async Task RehearseAsync(GuideReader reader, Guide guide)
    {
        var address = KubeadmSite.Addresses(8);
        await _site.LoseAsync(8);
        await reader.RunAsync(
            $"rm inventory.yaml; dr-restore inventory latest-proven --control-planes {address}; sed -i 's/cp.lab/{address}/' inventory.yaml"
        );
        await guide.RunRestAsync();
        await _site.AssertWorkloadAnswersAsync();
    }
}
