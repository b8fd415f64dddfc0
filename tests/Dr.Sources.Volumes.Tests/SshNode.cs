using System.Diagnostics;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

/// <summary>A node with a real sshd, started by <c>tests/nodes/node</c>.</summary>
internal sealed class SshNode : IAsyncDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("node");
    private readonly LoopbackSubnet _subnet = LoopbackSubnet.Claim();
    private readonly string _user;
    private readonly Process _process;
    private readonly Task<string> _log;

    private SshNode(string kind, string user)
    {
        _user = user;
        _process = Process.Start(
            new ProcessStartInfo(Path.Combine(Lab.Root, "tests", "nodes", "node"), [kind, _folder.Path, Address])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        _log = _process.StandardError.ReadToEndAsync();
    }

    private string Address => _subnet.Address(1);

    private string HostKey => File.ReadAllText(PathOf("host.pub")).Trim();

    /// <summary>User-Mode Linux, which can mount the exports of an NFS server.</summary>
    public static Task<SshNode> WithNfsAsync() => StartAsync("nfs", "root");

    /// <summary>This machine, on which only a user with sudo may log in.</summary>
    public static Task<SshNode> WithSudoAsync() => StartAsync("sudo", "deploy");

    /// <summary>The same, with the processes of this machine's containers.</summary>
    public static Task<SshNode> WithContainersAsync() => StartAsync("host", "deploy");

    public string PathOf(string name) => _folder.File(name);

    /// <summary>Makes this the node SPACE-a of a lab, in its dr.yaml and its inventory.</summary>
    public void Join(VolumeFixture lab)
    {
        var name = $"{lab.Space}-a";
        var ssh =
            $"user: {_user}, port: 2222, identityFile: {PathOf("id")}, sudo: {(_user == "root" ? "false" : "true")}";
        lab.HostKeys[name] = HostKey;
        lab.Programs.Reconfigure("port: 1}", ssh + "}");
        lab.Configure($"addresses: {{{name}: {Address}}}");
        lab.Programs.Write(
            "inventory.yaml",
            File.ReadAllText(lab.PathOf("inventory.yaml"))
                .Replace(
                    "address: 127.0.0.1,",
                    $"address: {Address}, kind: ssh, ssh: {{{ssh}, hostKey: {HostKey}}},",
                    StringComparison.Ordinal
                )
                .Replace($"nodes: {{ {lab.Space}-b: {lab.Space}-c }}", "", StringComparison.Ordinal)
        );
    }

    /// <summary>Runs a script on the node with the stock client.</summary>
    public async Task<string> ShellAsync(string script)
    {
        await File.WriteAllTextAsync(PathOf("known_hosts"), $"node {HostKey}\n", VolumeFixture.Cancellation);
        string[] options =
        [
            "-Fnone",
            "-oBatchMode=yes",
            "-oHostKeyAlias=node",
            $"-oUserKnownHostsFile={PathOf("known_hosts")}",
            $"-i{PathOf("id")}",
            "-p2222",
        ];
        return (
            await StockTools.RunAsync(
                "ssh",
                [.. options, $"{_user}@{Address}", $"set -eu; {script}"],
                cancellationToken: VolumeFixture.Cancellation
            )
        )
            .Succeeded()
            .Output.Trim();
    }

    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync();
        await _log;
        _process.Dispose();
        _subnet.Dispose();
        _folder.Dispose();
    }

    private static async Task<SshNode> StartAsync(string kind, string user)
    {
        TestCache.Require(Path.Combine("nodes", "usr", "bin", "linux.uml"), "eng/nodes.sh");
        var node = new SshNode(kind, user);
        if (await node._process.StandardOutput.ReadLineAsync() == "ready")
        {
            return node;
        }

        await node.DisposeAsync();
        throw new InvalidOperationException($"the {kind} node did not start: {await node._log}");
    }
}
