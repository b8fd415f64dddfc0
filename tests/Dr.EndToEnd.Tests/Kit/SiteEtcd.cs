using Dr.Infrastructure.Hosts;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>etcd as an installer leaves it on the lab's machines: its own account and unit, and settings that are not the defaults.</summary>
internal sealed class SiteEtcd(RealMachines machines) : IAsyncDisposable
{
    public const string Data = "/var/lib/etcd/data";
    public const string Wal = "/var/lib/etcd/wal";

    private const string Files = "/etc/etcd.env /etc/etcd.yaml /etc/systemd/system/etcd.service*";

    private static readonly string s_installScript = File.ReadAllText(
        Path.Combine(Lab.Root, "tests/Dr.EndToEnd.Tests/Kit/install-site-etcd.sh")
    );

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>node2 has a configuration file, node3 has flags, and the others have an environment file.</summary>
    public async Task InstallAsync(Keyspace keyspace)
    {
        await Task.WhenAll(Lab.Nodes.Select(node => machines.ShellAsync(node, Script(node), Cancellation)));
        await AwaitHealthAsync(keyspace);
    }

    /// <summary>The member loses its data, but its unit stays.</summary>
    public Task LoseDiskAsync(string node) =>
        machines.ShellAsync(node, $"{RealMachines.Kill("etcd")}; rm -rf /var/lib/dr/etcd {Data} {Wal}", Cancellation);

    /// <summary>Only the account and the certificates stay.</summary>
    public async Task LoseMachineAsync(string node)
    {
        await LoseDiskAsync(node);
        await machines.ShellAsync(
            node,
            $"systemctl disable -q etcd; rm -rf {Files}; systemctl daemon-reload",
            CancellationToken.None
        );
    }

    /// <summary>
    /// Discards the Raft messages that a killed member left in its sockets. Its kernel still runs, and would deliver them to a peer
    /// that reconnects. Needs a kernel with <c>CONFIG_INET_DIAG_DESTROY</c>.
    /// </summary>
    public async Task DropPeerConnectionsAsync(string node)
    {
        var network = $"--net=/proc/{machines.Lab.FirstProcess(node)}/ns/net";
        string[] arguments = [network, "ss", "--kill", "--tcp", "--numeric", "sport = :2380 or dport = :2380"];
        (await StockTools.RunAsync("nsenter", arguments, cancellationToken: Cancellation)).Succeeded();
    }

    /// <summary>Cuts the power of all machines, boots them, and waits for all members.</summary>
    public async Task PowerCycleAsync(Keyspace keyspace)
    {
        await machines.PowerCycleAsync(Cancellation);
        await AwaitHealthAsync(keyspace);
    }

    /// <summary>Asks the processes and their logs, not Dr.</summary>
    public async Task AssertSettingsAsync(Keyspace keyspace)
    {
        const string Probe = """
            pid=$(systemctl show -P MainPID etcd); stat -c %U /proc/$pid
            journalctl -o cat _PID=$pid | grep -o '"auto-compaction-retention":"[^"]*"' | tail -n 1
            """;
        foreach (var node in Lab.Nodes)
        {
            Assert.Equal(
                "etcd\n\"auto-compaction-retention\":\"8h0m0s\"\n",
                await machines.ShellAsync(node, Probe, Cancellation)
            );
            string[] curl =
            [
                .. keyspace.Prefix,
                "curl",
                "--silent",
                "--fail",
                "--noproxy",
                "*",
                $"http://{Lab.Address(node)}:2381/metrics",
            ];
            (await StockTools.RunAsync(curl[0], curl[1..], cancellationToken: Cancellation)).Succeeded();
        }
    }

    /// <summary>The digests of the site's files and of all drop-ins.</summary>
    public Task<string> ConfigurationAsync(string node) =>
        machines.ShellAsync(node, $"find {Files} -type f 2>/dev/null | xargs sha256sum", Cancellation);

    public async ValueTask DisposeAsync() => await Task.WhenAll(Lab.Nodes.Select(LoseMachineAsync));

    public static Task AwaitHealthAsync(Keyspace keyspace) =>
        Waiting.UntilAsync(
            "all members serve",
            Waiting.WaitTimeout,
            async token => await keyspace.HealthyAsync(token) == 5,
            Cancellation
        );

    private static string Script(string node)
    {
        var (address, pki) = (Lab.Address(node), LabCluster.Pki);
        string[] settings =
        [
            $"name=etcd{node[^1]}",
            $"data-dir={Data}",
            $"wal-dir={Wal}",
            $"listen-client-urls=https://{address}:2379,https://127.0.0.1:2379",
            $"advertise-client-urls=https://{address}:2379",
            $"listen-peer-urls=https://{address}:2380",
            $"initial-advertise-peer-urls=https://{address}:2380",
            $"initial-cluster={string.Join(',', Lab.Nodes.Select(other => $"etcd{other[^1]}=https://{Lab.Address(other)}:2380"))}",
            "initial-cluster-state=new",
            $"listen-metrics-urls=http://{address}:2381",
            "auto-compaction-mode=periodic",
            "auto-compaction-retention=8h",
            "max-request-bytes=4000000",
            "enable-v2=true",
        ];
        string[] tls =
        [
            "client-cert-auth=true",
            $"trusted-ca-file={pki}/ca.crt",
            $"cert-file={pki}/server.crt",
            $"key-file={pki}/server.key",
        ];
        var flags = settings
            .Concat(tls)
            .Concat(tls.Select(flag => $"peer-{flag}"))
            .Select(flag => flag.Split('=', 2))
            .ToList();
        var security = string.Join(", ", tls.Select(Yaml));
        var (file, text, arguments) = node switch
        {
            "node2" => (
                "/etc/etcd.yaml",
                $"{string.Join('\n', settings.Select(Yaml))}\nclient-transport-security: {{{security}}}\npeer-transport-security: {{{security}}}",
                "--config-file /etc/etcd.yaml"
            ),
            "node3" => ("/etc/etcd.env", "", string.Join(' ', flags.Select(flag => $"--{flag[0]}={flag[1]}"))),
            _ => (
                "/etc/etcd.env",
                string.Join(
                    '\n',
                    flags.Select(flag => $"ETCD_{flag[0].ToUpperInvariant().Replace('-', '_')}=\"{flag[1]}\"")
                ),
                ""
            ),
        };
        string[] variables =
        [
            $"pki={SshCommandLine.Quote(pki)}",
            $"data={SshCommandLine.Quote(Data)}",
            $"settings_file={SshCommandLine.Quote(file)}",
            $"settings={SshCommandLine.Quote(text)}",
            $"arguments={SshCommandLine.Quote(arguments)}",
        ];
        return string.Join('\n', [.. variables, s_installScript]);

        static string Yaml(string flag) => string.Join(": ", flag.Split('=', 2));
    }
}
