using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Infrastructure.Hosts;
using Dr.Testing.Runbooks;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>
/// Three lab machines: one with nothing installed, a second like it that shares its store folder, and one with the etcd member that they
/// protect.
/// </summary>
internal sealed class BareMachine(Lab lab) : IAsyncDisposable
{
    /// <summary>The heading in second-instance.md above the commands for the second machine.</summary>
    private const string OnTheSecond = "3. Set up the second machine";

    private const string Folder = "/root/install";
    private const string Store = "/mnt/recovery-points";
    private const string Shared = "/mnt/shared";
    private const string Unit = "/etc/systemd/system/dr-service.service";
    private const string Etcd = "dr-test-etcd";
    private const string Peer = "http://127.0.0.1:2380";
    private readonly IHost _machine = lab.Host("node5");
    private readonly IHost _second = lab.Host("node4");
    private readonly IHost _member = lab.Host("node1");
    private readonly string _packed = $"{lab.Disk("node5")}{Folder}/second.tar";
    private readonly string _carried = $"{lab.Disk("node4")}{Folder}/second.tar";

    /// <summary>Sets up the prerequisites of the page.</summary>
    public async Task PrepareAsync(string archive, CancellationToken cancellationToken)
    {
        await RemoveAsync(cancellationToken);
        using var folder = TestFolder.Create("install");
        var keys = TestCertificates.Create(folder.Path, [Lab.Address("node1")]);
        await PutAsync(_member, $"{Folder}/ca.pem", keys.AuthorityFile, cancellationToken);
        await PutAsync(_member, $"{Folder}/server.pem", keys.ServerCertificateFile, cancellationToken);
        await PutAsync(_member, $"{Folder}/server.key", keys.ServerKeyFile, cancellationToken);
        await PutAsync(_machine, $"{Folder}/etcd-ca.pem", keys.AuthorityFile, cancellationToken);
        await PutAsync(_machine, $"{Folder}/etcd-client.pem", keys.CertificateFile, cancellationToken);
        await PutAsync(_machine, $"{Folder}/etcd-client.key", keys.KeyFile, cancellationToken);
        foreach (var machine in new[] { _machine, _second })
        {
            await PutAsync(machine, $"{Folder}/dr-linux-x64.tar.gz", archive, cancellationToken);
            await ShellAsync(machine, $"mkdir -p {Store}; mount --bind {Shared} {Store}", cancellationToken);
        }

        await ShellAsync(
            _member,
            $"""
            systemd-run --quiet --unit={Etcd} --property=Type=notify etcd --data-dir {Folder}/data --initial-cluster default={Peer} \
              --listen-peer-urls {Peer} --initial-advertise-peer-urls {Peer} \
              --listen-client-urls https://{Lab.Address("node1")}:2379 --advertise-client-urls https://{Lab.Address(
                "node1"
            )}:2379 \
              --client-cert-auth --trusted-ca-file {Folder}/ca.pem --cert-file {Folder}/server.pem --key-file {Folder}/server.key
            """,
            cancellationToken
        );
        // why: an empty etcd is never proven
        await ShellAsync(
            _machine,
            $"""
            ETCDCTL_API=3 etcdctl --endpoints https://{Lab.Address("node1")}:2379 --cacert {Folder}/etcd-ca.pem \
              --cert {Folder}/etcd-client.pem --key {Folder}/etcd-client.key put /registry/first something
            """,
            cancellationToken
        );
    }

    /// <summary>Root, on the machine that each block is for.</summary>
    public GuideReader Reader => field ??= new(step => TypeAsync(step, TestContext.Current.CancellationToken));

    private async Task<(int, string)> TypeAsync(RunbookStep step, CancellationToken cancellationToken)
    {
        var isForSecond = step.Section == OnTheSecond;
        if (isForSecond)
        {
            File.Move(_packed, _carried);
        }

        var result = await (isForSecond ? _second : _machine).RunAsync(
            // why the umask: hardened machines set it for root, and the service runs as another user
            HostCommand.Shell($"exec 2>&1; set -e; umask 077; cd {Folder}\n{step.Script}") with
            {
                Timeout = TimeSpan.FromMinutes(5),
            },
            cancellationToken
        );
        return (result.ExitCode, result.Output);
    }

    /// <summary>Runs <c>check</c> on the second machine as the service user, after the store's disk is unmounted.</summary>
    public async Task<string> CheckWithoutDiskAsync(CancellationToken cancellationToken)
    {
        await ShellAsync(_second, $"systemctl stop dr-service; umount --lazy {Store}", cancellationToken);
        var check = HostCommand.Shell("as-dr-service dr-service check --json");
        return (await _second.RunAsync(check, cancellationToken)).Output;
    }

    public async ValueTask DisposeAsync() => await RemoveAsync(CancellationToken.None);

    private async Task RemoveAsync(CancellationToken cancellationToken)
    {
        await ShellAsync(_member, $"systemctl stop -q {Etcd} 2>/dev/null; rm -rf {Folder}", cancellationToken);
        foreach (var machine in new[] { _machine, _second })
        {
            await ShellAsync(
                machine,
                $"""
                systemctl disable -q --now dr-service 2>/dev/null; userdel dr 2>/dev/null
                umount --lazy {Store} 2>/dev/null; find {Shared} -mindepth 1 -delete
                rm -rf {Folder} /opt/dr /opt/dr.before /etc/dr /var/lib/dr {Store} {Unit} {Unit}.d
                rm -f /usr/local/bin/dr-service /usr/local/bin/dr-restore /usr/local/bin/as-dr-service; systemctl daemon-reload
                """,
                cancellationToken
            );
        }
    }

    private static async Task PutAsync(IHost host, string path, string file, CancellationToken cancellationToken)
    {
        await using var content = File.OpenRead(file);
        await host.PutAsync(path, content, cancellationToken);
    }

    private static async Task ShellAsync(IHost host, string script, CancellationToken cancellationToken)
    {
        var result = await host.RunAsync(HostCommand.Shell(script), cancellationToken);
        Assert.True(result.ExitCode == 0, $"{script}\n{result}");
    }
}
