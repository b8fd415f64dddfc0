using System.Diagnostics;

namespace Dr.Testing.Servers;

/// <summary>A node with a real sshd, started by <c>tests/nodes/node</c>.</summary>
public sealed class SshNode : IAsyncDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("node");
    private readonly LoopbackSubnet _subnet = LoopbackSubnet.Claim();
    private readonly Process _process;
    private readonly Task<string> _log;

    private SshNode(string kind, string user)
    {
        User = user;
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

    public string User { get; }

    public string Address => _subnet.Address(1);

    public string HostKey => File.ReadAllText(PathOf("host.pub")).Trim();

    /// <summary>User-Mode Linux, which can mount the exports of an NFS server.</summary>
    public static Task<SshNode> WithNfsAsync() => StartAsync("nfs", "root");

    /// <summary>This machine, on which only a user with sudo may log in.</summary>
    public static Task<SshNode> WithSudoAsync() => StartAsync("sudo", "deploy");

    /// <summary>The same, with the processes of this machine's containers.</summary>
    public static Task<SshNode> WithContainersAsync() => StartAsync("host", "deploy");

    public string PathOf(string name) => _folder.File(name);

    /// <summary>Runs a script on the node with the stock client.</summary>
    public async Task<string> RunAsync(string script, CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(PathOf("known_hosts"), $"node {HostKey}\n", cancellationToken);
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
                [.. options, $"{User}@{Address}", $"set -eu; {script}"],
                cancellationToken: cancellationToken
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
