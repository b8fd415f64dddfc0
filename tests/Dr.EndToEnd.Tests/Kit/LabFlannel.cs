using Dr.Infrastructure.Hosts;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>
/// A stub for flannel on a cluster's worker, as a unit. Like flannel, it polls etcd's v2 store for the network and writes it where Docker
/// reads it.
/// </summary>
internal sealed class LabFlannel : IAsyncDisposable
{
    public const string Unit = $"/etc/systemd/system/{Name}.service";

    /// <summary>The folder with its client certificate for etcd.</summary>
    public const string Pki = "/etc/flannel";

    private const string Name = "flanneld";
    private const string Program = $"/usr/local/bin/{Name}";
    private const string Answer = "/run/flannel/subnet.env";
    private const string Script = $"""
        #!/bin/sh
        until network=$(ETCDCTL_API=2 etcdctl "$@" get /coreos.com/network/config); do sleep 1; done
        mkdir -p /run/flannel
        echo "$network" | sed 's/.*"Network":"\([^"]*\)".*/FLANNEL_NETWORK=\1/' >{Answer}

        """;

    private readonly Lab _lab;
    private string _node = Lab.Servers;

    private LabFlannel(Lab lab) => _lab = lab;

    /// <summary>Starts the old instance on node6, and waits until it has the network.</summary>
    public static async Task<LabFlannel> StartAsync(Lab lab, LabCluster members, CancellationToken cancellationToken)
    {
        var flannel = new LabFlannel(lab);
        var (disk, certificates) = (lab.Disk(flannel._node), members.Certificates);
        Directory.CreateDirectory(disk + Pki);
        File.Copy(certificates.AuthorityFile, $"{disk}{Pki}/ca.crt", overwrite: true);
        File.Copy(certificates.CertificateFile, $"{disk}{Pki}/client.crt", overwrite: true);
        File.Copy(certificates.KeyFile, $"{disk}{Pki}/client.key", overwrite: true);
        flannel.PutProgram();
        File.WriteAllLines(
            disk + Unit,
            [
                "[Service]",
                "Type=oneshot",
                "RemainAfterExit=yes",
                "TimeoutStartSec=30",
                $"ExecStart={Program} --endpoints={string.Join(',', members.Urls)} --ca-file={Pki}/ca.crt --cert-file={Pki}/client.crt --key-file={Pki}/client.key",
                "[Install]",
                "WantedBy=multi-user.target",
            ]
        );
        await flannel.ShellAsync($"systemctl daemon-reload; systemctl enable -q --now {Name}", cancellationToken);
        return flannel;
    }

    /// <summary>Asserts that it has found the cluster's network.</summary>
    public async Task HasNetworkAsync(CancellationToken cancellationToken) =>
        Assert.Equal(
            $"FLANNEL_NETWORK={LabCluster.Range}",
            (await ShellAsync($"cat {Answer}", cancellationToken)).TrimEnd()
        );

    /// <summary>Destroys it, and prepares a replacement machine that has only the program.</summary>
    public async Task MoveAsync(string node, CancellationToken cancellationToken)
    {
        await BurnAsync(cancellationToken);
        _node = node;
        PutProgram();
    }

    public async ValueTask DisposeAsync() => await BurnAsync(CancellationToken.None);

    private Task BurnAsync(CancellationToken cancellationToken) =>
        ShellAsync(
            $"systemctl disable -q --now {Name} 2>/dev/null || :; rm -rf {Unit}* {Pki} {Answer}; systemctl daemon-reload",
            cancellationToken
        );

    private void PutProgram()
    {
        var program = _lab.Disk(_node) + Program;
        File.WriteAllText(program, Script);
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    private async Task<string> ShellAsync(string script, CancellationToken cancellationToken)
    {
        var command = HostCommand.Shell($"set -e; {script}");
        var result = await _lab.Host(_node).RunAsync(command, cancellationToken);
        Assert.True(result.Succeeded, result.ToString());
        return result.Output;
    }
}
