using Dr.Infrastructure.Hosts;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.Hosts;

[Collection(LabCollection.Name)]
public sealed class UnitStateTests(LabFixture lab)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private IHost Host => lab.Lab.Host("node4");

    [Theory]
    [InlineData("starting", "Type=notify\nExecStart=/bin/sleep 1000", ServiceState.Running)]
    [InlineData("looping", "ExecStart=/bin/false\nRestart=always\nRestartSec=1000", ServiceState.Restarting)]
    public async Task A_linked_unit_that_is_not_ready_does_not_count_as_stopped_and_can_be_stopped_and_enabled(
        string name,
        string settings,
        ServiceState state
    )
    {
        var service = new ServiceDefinition($"dr-test-{name}", "/var/tmp", []);
        var unit = new InstalledUnit(Host, service.Name);
        await RunAsync(
            $"printf '[Service]\n{settings}\n' >/opt/{service.Name}.service; systemctl link /opt/{service.Name}.service"
        );

        await unit.StartAsync(Cancellation);
        await AwaitStateAsync(service, state);
        Assert.Equal("enabled\n", await RunAsync($"systemctl is-enabled {service.Name}"));
        await Host.Services.StopAsync(service, Cancellation);

        Assert.Equal(ServiceState.Stopped, await Host.Services.StateAsync(service, Cancellation));
        Assert.NotNull(await unit.FindAsync(Cancellation));
    }

    [Theory]
    [InlineData(
        "fstab",
        "printf '%s\\n' 'tmpfs /srv/fstab\\040disk/ tmpfs nofail 0 0' >>/etc/fstab",
        "mount '/srv/fstab disk'"
    )]
    [InlineData(
        "unit",
        "printf '[Mount]\\nWhat=tmpfs\\nWhere=/srv/unit disk\\nType=tmpfs\\n' >'/run/systemd/system/srv-unit\\x20disk.mount'; systemctl daemon-reload",
        "systemctl start '/srv/unit disk'"
    )]
    public async Task A_configured_but_unmounted_disk_above_a_path_is_found(string name, string configure, string mount)
    {
        await RunAsync($"mkdir -p '/srv/{name} disk'; ln -s '/srv/{name} disk' /srv/{name}-link");
        var path = $"/srv/{name}-link/etcd/data";
        Assert.Null(await InactiveMount.FindAsync(Host, path, Cancellation));

        await RunAsync(configure);
        Assert.Equal($"/srv/{name} disk", await InactiveMount.FindAsync(Host, path, Cancellation));

        await RunAsync(mount);
        Assert.Null(await InactiveMount.FindAsync(Host, path, Cancellation));
    }

    [Fact]
    public async Task A_service_does_not_start_until_its_data_directory_exists()
    {
        var service = new ServiceDefinition("dr-test-late", "/var/tmp/late", ["/bin/sleep", "1000"])
        {
            RequiredDirectories = ["/var/tmp/late data/member"],
        };

        await Assert.ThrowsAsync<HostException>(() => Host.Services.StartAsync(service, Cancellation));
        Assert.Equal(ServiceState.Restarting, await Host.Services.StateAsync(service, Cancellation));
        Assert.Contains(
            "/var/tmp/late data/member",
            await RunAsync("systemctl show -P RequiresMountsFor dr-test-late"),
            StringComparison.Ordinal
        );
        await RunAsync("mkdir -p '/var/tmp/late data/member'");

        await AwaitStateAsync(service, ServiceState.Running);
        await Host.Services.StopAsync(service, Cancellation);
    }

    private async Task<string> RunAsync(string script) =>
        (await Host.RunAsync(HostCommand.Shell(script), Cancellation)).Output;

    private Task AwaitStateAsync(ServiceDefinition service, ServiceState state) =>
        Waiting.UntilAsync(
            $"the service is {state}",
            Waiting.WaitTimeout,
            async token => await Host.Services.StateAsync(service, token) == state,
            Cancellation
        );
}
