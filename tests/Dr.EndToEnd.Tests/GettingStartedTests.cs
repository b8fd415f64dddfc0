using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>A new user has the Debian package, and follows the first guide.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class GettingStartedTests : IAsyncDisposable
{
    private readonly KubeadmSite _site = new();

    [Fact]
    public async Task Getting_started_works_as_typed()
    {
        await _site.CreateAsync("1", "--no-endpoint");
        var machine = new PackagedMachine(_site, 7);
        await machine.PrepareAsync();
        await machine.Reader.RunAsync(
            "apt-get install -y ./dr-linux-x64.deb; scp 10.78.0.11:/etc/kubernetes/admin.conf ."
        );
        var (guide, volume) = (machine.Reader.Open("getting-started"), await _site.VolumeAsync(1));
        await guide.RunUntilAsync("dr-restore list");

        await _site.LabAsync("wipe", "1");
        await _site.LabAsync("up", "2", "3");
        await machine.PrepareAsync();
        (machine.Reader.Examples["10.0.1.11"], machine.Reader.Examples["10.0.1.21"]) = ("10.78.0.12", "10.78.0.13");
        await guide.RunRestAsync();

        Assert.Equal(volume, await _site.VolumeAsync(2));
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();
}
