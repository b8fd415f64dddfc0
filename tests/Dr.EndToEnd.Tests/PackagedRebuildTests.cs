using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>A user has the Debian package, and does not run its service.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class PackagedRebuildTests : IAsyncDisposable
{
    private readonly KubeadmSite _site = new();

    [Fact]
    public async Task A_cluster_without_an_endpoint_is_backed_up_and_rebuilt_on_other_machines()
    {
        await _site.CreateAsync("1", "--no-endpoint");
        var machine = new PackagedMachine(_site, 7);
        await machine.PrepareAsync();
        await machine.Reader.RunAsync(
            "apt-get install -y ./dr-linux-x64.deb; scp 10.78.0.11:/etc/kubernetes/admin.conf ."
        );
        var volume = await _site.VolumeAsync(1);
        await machine.Reader.RunAsync(
            """
            dr-service init --discover --kubeconfig admin.conf --store-directory backups --yes &&
              dr-service check && dr-service backup && dr-service prove && dr-service status
            """
        );

        await _site.LabAsync("wipe", "1");
        await _site.LabAsync("up", "2", "3");
        await machine.PrepareAsync();
        await machine.Reader.RunAsync(
            """
            dr-restore verify latest-proven --depth opened &&
              dr-restore inventory latest-proven --control-planes 10.78.0.12 --workers 10.78.0.13 --to inventory.yaml &&
              dr-restore run latest-proven --inventory inventory.yaml --yes
            """
        );

        Assert.Equal(volume, await _site.VolumeAsync(2));
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();
}
