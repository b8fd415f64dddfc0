using Dr.Infrastructure.Hosts;
using Dr.Testing.Conformance;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.Hosts;

[Collection(LabCollection.Name)]
public sealed class SystemdServicesTests(LabFixture lab) : HostServicesConformance
{
    protected override (IHost Host, string Folder) Target => (lab.Lab.Host("node3"), "/var/tmp/services");

    [Fact]
    public async Task Existing_drop_ins_of_a_unit_are_moved_aside_and_do_not_affect_the_new_unit()
    {
        var cancellation = TestContext.Current.CancellationToken;
        var host = lab.Lab.Host("node3");
        var service = new ServiceDefinition("dr-test-changed", "/var/tmp/changed", ["/bin/sleep", "1000"]);
        const string Unit = "/etc/systemd/system/dr-test-changed.service";
        var change = "[Service]\nExecStart=\nExecStart=/bin/false\n"u8.ToArray();
        await host.PutAsync($"{Unit}.d/old.conf", new MemoryStream(change), cancellation);

        await host.Services.StartAsync(service, cancellation);
        var show = new HostCommand(["systemctl", "show", "--property=ExecStart", $"{service.Name}.service"]);
        var started = (await host.RunAsync(show, cancellation)).Output;
        var kept = await new HostFiles(host).ListAsync($"{Unit}.d.before-dr", cancellation);
        await host.Services.StopAsync(service, cancellation);
        await new HostFiles(host).RemoveAsync($"{Unit}.d.before-dr", cancellation);

        Assert.Contains("path=/bin/sleep", started, StringComparison.Ordinal);
        Assert.Equal(["old.conf"], kept);
    }

    [Fact]
    public async Task A_service_restarts_after_a_power_cut()
    {
        var cancellation = TestContext.Current.CancellationToken;
        var host = lab.Lab.Host("node3");
        var service = new ServiceDefinition("dr-test-again", "/var/tmp/again", ["/bin/sleep", "1000"]);
        await host.Services.StartAsync(service, cancellation);
        await host.RunAsync(HostCommand.Shell("sync"), cancellation);

        await lab.Lab.DoAsync("power-off", "node3", cancellation);
        await lab.Lab.DoAsync("power-on", "node3", cancellation);

        await Waiting.UntilAsync(
            "the service runs again",
            Waiting.WaitTimeout,
            async token => await lab.Lab.Host("node3").Services.StateAsync(service, token) == ServiceState.Running,
            cancellation
        );
        await host.Services.StopAsync(service, cancellation);
    }
}
