using System.Diagnostics;
using Dr.Infrastructure.Hosts;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>Docker on a lab machine: the stock client, connected to this machine's engine, which runs the containers.</summary>
internal sealed class LabDocker : IAsyncDisposable
{
    private const string Client = "/usr/bin/docker";
    private const string Socket = "/run/docker.sock";
    private readonly Process _way;
    private readonly string _client;

    private LabDocker(Process way, string client) => (_way, _client) = (way, client);

    public static async Task<LabDocker> InstallAsync(Lab lab, string node, CancellationToken cancellationToken)
    {
        var client = $"{lab.Disk(node)}{Client}";
        File.Copy(Client, client, overwrite: true);
        string[] way =
        [
            "-N",
            "-S",
            "none",
            "-i",
            lab.IdentityFile,
            "-o",
            "ExitOnForwardFailure=yes",
            "-R",
            $"{Socket}:{Socket}",
            $"root@{Lab.Address(node)}",
        ];
        var docker = new LabDocker(Process.Start(lab.Ssh, way), client);
        await Waiting.UntilAsync(
            $"docker answers on {node}",
            Waiting.WaitTimeout,
            async token => (await lab.Host(node).RunAsync(new HostCommand([Client, "version"]), token)).Succeeded,
            cancellationToken
        );
        return docker;
    }

    public async ValueTask DisposeAsync()
    {
        _way.Kill();
        await _way.WaitForExitAsync();
        _way.Dispose();
        File.Delete(_client);
    }
}
