using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Tests.Hosts;
using Dr.Modules.Measurements;
using Dr.Recovery;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Services;
using Dr.Testing.Servers;

namespace Dr.Sources.Machines.Tests.Preflight;

/// <summary>Checks the probe against a running engine, not only against recorded output.</summary>
[Collection(LabCollection.Name)]
public sealed class DockerProbeTests(LabFixture lab)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_version_and_storage_driver_are_read_from_a_real_engine()
    {
        var host = lab.Lab.Host(Lab.Servers);
        const string Ask = "systemctl start docker && docker info -f '{{.ServerVersion}} {{.Driver}}'";
        var message = await host.RunAsync(HostCommand.Shell(Ask), Cancellation);

        var facts = await new HostProbe(host).InspectAsync("/", Cancellation);

        await host.RunAsync(HostCommand.Shell("systemctl stop docker docker.socket containerd"), Cancellation);
        Assert.True(message.Succeeded, $"{message}");
        var docker = DockerFacts.Parse(facts.DockerInfo!);
        Assert.Equal(message.Output, $"{docker.Version} {docker.StorageDriver}\n");
        Assert.Null(docker.ThinPoolFree);
    }

    [Fact]
    public async Task Probing_a_stopped_engine_does_not_start_it_through_its_socket()
    {
        var host = lab.Lab.Host(Lab.Servers);
        var entry = new HostEntry(Lab.Servers, Lab.Address(Lab.Servers), HostEntry.OverSsh, "/var/lib/dr");
        // the state after a plain `systemctl stop docker`
        await host.RunAsync(HostCommand.Shell("systemctl stop docker; systemctl start docker.socket"), Cancellation);

        var facts = await new HostProbe(host).InspectAsync("/", Cancellation);
        var containers = new ServiceNames([], ["rancher-server"]);
        var findings = await new ContainerPreflight(host).RunAsync(entry, containers, Cancellation);

        const string Inspect = "systemctl is-active docker; systemctl stop docker docker.socket containerd";
        Assert.Equal("inactive\n", (await host.RunAsync(HostCommand.Shell(Inspect), Cancellation)).Output);
        Assert.Null(DockerFacts.Parse(facts.DockerInfo!).Version);
        Assert.Equal("services.no-docker", Assert.Single(findings).Code);
    }
}
