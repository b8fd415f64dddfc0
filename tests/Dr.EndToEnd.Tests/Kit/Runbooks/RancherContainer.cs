using System.Text;
using Dr.Infrastructure.Hosts;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit.Runbooks;

/// <summary>
/// A Rancher machine: a container on the machine's network, and the CA that it mounts. A stub replaces Rancher, and answers <c>/ping</c> if
/// the CA is present.
/// </summary>
internal sealed class RancherContainer(Lab lab) : IAsyncDisposable
{
    private const string Old = "node1";
    private const string New = "node2";
    private const string Folder = "/etc/rancher";
    private const string Authority = $"{Folder}/ca.crt";
    private const string Mounted = "/var/lib/rancher/etc/ssl";
    private const string Server = $$"""
        use IO::Socket::INET;
        -s '{{Mounted}}/ca.crt' or die 'no authority';
        my $door = IO::Socket::INET->new(LocalPort => 8080, Listen => 5, ReuseAddr => 1) or die $!;
        while (my $call = $door->accept) {
          while (my $line = <$call>) { last if $line =~ /^\s*$/ }
          print $call "HTTP/1.1 200 OK\r\nContent-Length: 5\r\nConnection: close\r\n\r\npong\n";
          close $call;
        }
        """;

    private NamedContainer? _container;
    private LabDocker? _docker;

    /// <summary>The container's name in the Docker engine, which other tests also use.</summary>
    private static string Name => $"rancher-server-{Environment.ProcessId}";

    public string NewAddress => Lab.Address(New);

    /// <summary>Lines below <c>keys:</c> of dr.yaml.</summary>
    public IReadOnlyList<string> Keys(string recipient) =>
        [
            $"recipients: [{recipient}]",
            $"hosts: [{{name: rancher-1, address: {Lab.Address(Old)}, ssh: {Access(Old)}}}]",
            $"bundles: {{rancher: {{host: rancher-1, paths: [{Folder}]}}}}",
        ];

    /// <summary>Lines of the inventory of the new machine.</summary>
    public string[] Inventory =>
        [
            $"cluster: {Stage.Cluster}",
            // why: five machines share one disk, and must not be refused because it is busy
            "hardware: poc",
            "hosts:",
            $"  - {{name: rancher-1, kind: ssh, address: {NewAddress}, roles: [rancher], ssh: {Access(New)}}}",
            "keys:",
            "  bundles: {rancher: [rancher-1]}",
            "services:",
            "  - role: rancher",
            $"    containers: [{Name}]",
            "    ready: http://{address}:8080/ping",
        ];

    /// <summary>Starts the old, working instance.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        using var authority = new MemoryStream(Encoding.UTF8.GetBytes("an authority of no value\n"));
        await lab.Host(Old).PutAsync(Authority, authority, cancellationToken);
        _container = await CreateAsync(Old, cancellationToken);
        (await StockTools.RunAsync("docker", ["start", Name], cancellationToken: cancellationToken)).Succeeded();
    }

    /// <summary>Whether it runs, and the digest of its CA.</summary>
    public async Task<string> FingerprintAsync(bool ofNew, CancellationToken cancellationToken)
    {
        var digest = await ShellAsync(ofNew ? New : Old, $"sha256sum {Authority}", cancellationToken);
        return $"running: {await _container!.InspectAsync("{{.State.Running}}", cancellationToken)}, {digest}";
    }

    /// <summary>Removes everything from the old machine. The new one has Docker and a container that was never started.</summary>
    public async Task LoseAsync(CancellationToken cancellationToken)
    {
        await _container!.DisposeAsync();
        await ShellAsync(Old, $"rm -rf {Folder}", cancellationToken);
        _container = await CreateAsync(New, cancellationToken);
        _docker = await LabDocker.InstallAsync(lab, New, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (_container is not null)
        {
            await _container.DisposeAsync();
        }

        if (_docker is not null)
        {
            await _docker.DisposeAsync();
        }

        await Task.WhenAll(
            new[] { Old, New }.Select(node => ShellAsync(node, $"rm -rf {Folder}*", CancellationToken.None))
        );
    }

    private Task<NamedContainer> CreateAsync(string node, CancellationToken cancellationToken) =>
        NamedContainer.CreateAsync(
            Name,
            [
                "--cap-add=SYS_ADMIN",
                "--cap-add=SYS_PTRACE",
                "--pid=host",
                "--network=none",
                $"--volume={lab.Disk(node)}{Folder}:{Mounted}",
            ],
            // why: the engine runs outside the machine, so `--network=host` would be another network
            $"exec nsenter --target={lab.FirstProcess(node)} --net perl -e '{Server.Replace("'", "'\\''", StringComparison.Ordinal)}'",
            cancellationToken
        );

    private string Access(string node) =>
        $"{{user: root, hostKey: {lab.HostKey(node)}, identityFile: {lab.IdentityFile}}}";

    private async Task<string> ShellAsync(string node, string script, CancellationToken cancellationToken) =>
        (await lab.Host(node).RunAsync(HostCommand.Shell(script), cancellationToken)).Output;
}
