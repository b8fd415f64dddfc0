using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Tests.Hosts;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Services;

namespace Dr.Sources.Machines.Tests.Services;

/// <summary>A socket-activated service, such as Docker.</summary>
[Collection(LabCollection.Name)]
public sealed class CalledServiceTests(LabFixture lab)
{
    private const string Name = "dr-test-called";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_stopped_service_cannot_be_socket_activated_and_starting_it_restores_its_socket()
    {
        var (host, names) = (lab.Lab.Host("node2"), new ServiceNames([Name], []));
        await ShellAsync(
            $"""
            cd /etc/systemd/system
            printf '[Service]\nExecStart=/bin/sleep 1000\n[Install]\nWantedBy=multi-user.target\n' >{Name}.service
            printf '[Socket]\nListenStream=/run/{Name}\n[Install]\nWantedBy=sockets.target\n' >{Name}.socket
            systemctl daemon-reload; systemctl enable -q --now {Name}.socket
            """
        );
        var before = await InspectAsync();

        // why twice: a resume stops everything again
        var stop = HostCommand.Syncing(ServiceTool.For(names).Single().Tool.Stop, Name, Name);
        await host.RequireAsync("stop it", stop, Cancellation);
        var stopped = await InspectAsync();
        await ServiceTool.StartAsync(host, names, reconnect: true, Cancellation);
        var started = await InspectAsync();

        await ShellAsync(
            $"systemctl disable -q --now {Name}.socket {Name}.service; rm -r /etc/systemd/system/{Name}.*; systemctl daemon-reload"
        );
        Assert.Equal(("active, at every boot", "inactive", "active, at every boot"), (before, stopped, started));

        Task<string> ShellAsync(string script) => host.RequireAsync("try it", HostCommand.Shell(script), Cancellation);

        Task<string> InspectAsync() =>
            ShellAsync(
                $"printf %s \"$(systemctl is-active {Name}.socket)\"; [ ! -L /etc/systemd/system/sockets.target.wants/{Name}.socket ] || printf ', at every boot'"
            );
    }
}
