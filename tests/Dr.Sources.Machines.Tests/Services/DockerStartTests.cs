using Dr.Infrastructure.Tests.Hosts;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Services;
using Dr.Testing.Servers;

namespace Dr.Sources.Machines.Tests.Services;

public sealed class DockerStartTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_container_that_Docker_restarts_too_early_is_stopped_before_anything_else_starts()
    {
        using var folder = TestFolder.Create("docker");
        // why: stubs replace the real programs, which would start services on this machine
        var noted = string.Concat(
            new[] { "systemctl", "docker", "sync" }.Select(name =>
                $"{name}() {{ echo \"{name} $*\" >>{folder.File("noted")}; }}\n"
            )
        );
        var host = new ChangedHost(command =>
            command with
            {
                Arguments = [.. command.Arguments.Take(2), noted + command.Arguments[2], .. command.Arguments.Skip(3)],
            }
        );
        var worker = new ServiceNames(["docker", "kubelet"], []) { Later = ["rancher-server"] };

        await ServiceTool.StartAsync(host, worker, reconnect: false, Cancellation);

        Assert.Equal(
            [
                "systemctl start docker",
                "docker update --restart=no rancher-server",
                "docker stop -t 60 rancher-server",
                "systemctl start kubelet",
            ],
            (await File.ReadAllLinesAsync(folder.File("noted"), Cancellation)).Where(line =>
                line.Split(' ')[1] is "start" or "update" or "stop"
            )
        );
    }
}
