using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>
/// The cluster that runs on the lab's machines before the disaster: TLS-only etcd members with flannel's network in the v2 store. Their
/// certificates are lost with them, and are restored with the keys.
/// </summary>
internal sealed class LabCluster : IAsyncDisposable
{
    /// <summary>The folder with a member's certificates and their CA.</summary>
    public const string Pki = "/etc/etcd-pki";

    /// <summary>The addresses that flannel gives to pods.</summary>
    public const string Range = "10.42.0.0/16";

    private const string Network = $$$"""{"Network":"{{{Range}}}","Backend":{"Type":"vxlan"}}""";
    private const string NetworkKey = "/v2/keys/coreos.com/network/config";
    private readonly TestFolder _folder = TestFolder.Create("lab-cluster");
    private readonly RealMachines _machines;
    private readonly IReadOnlyList<string> _nodes;

    private LabCluster(RealMachines machines, IReadOnlyList<string> nodes)
    {
        (_machines, _nodes) = (machines, nodes);
        // why the last: members listen there too, and local clients verify their certificate
        Certificates = TestCertificates.Create(_folder.Path, nodes.Select(Lab.Address).Append("127.0.0.1"));
        File.SetUnixFileMode(Certificates.KeyFile, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <summary>The endpoints of a member on every machine.</summary>
    public static string Endpoints { get; } = string.Join(',', Lab.Nodes.Select(Url));

    /// <summary>The client URLs of its own members.</summary>
    public IReadOnlyList<string> Urls => [.. _nodes.Select(Url)];

    public TestCertificates Certificates { get; }

    /// <summary>The keyspace of whichever members run on all machines.</summary>
    public Keyspace Keyspace =>
        new(Endpoints.Split(','))
        {
            Prefix = _machines.Lab.Inside(),
            Access = new Dictionary<string, string>
            {
                ["ETCDCTL_CACERT"] = Certificates.AuthorityFile,
                ["ETCDCTL_CERT"] = Certificates.CertificateFile,
                ["ETCDCTL_KEY"] = Certificates.KeyFile,
            },
        };

    /// <summary>The lines of an inventory below <c>etcd:</c>.</summary>
    public IReadOnlyList<string> Tls =>
        [
            $"tls: {{ca: {Pki}/ca.crt, certificate: {Pki}/server.crt, key: {Pki}/server.key}}",
            $"clientTls: {{{Client}}}",
        ];

    public string Client =>
        $"ca: {Certificates.AuthorityFile}, certificate: {Certificates.CertificateFile}, key: {Certificates.KeyFile}";

    /// <summary>Creates only its certificates, on five machines that will get members.</summary>
    public static LabCluster Prepare(RealMachines machines)
    {
        var cluster = new LabCluster(machines, Lab.Nodes);
        foreach (var node in cluster._nodes)
        {
            cluster.PutCertificates(node);
        }

        return cluster;
    }

    /// <param name="machines">The lab's machines.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <param name="nodes">The machines that get a member; all five by default.</param>
    public static async Task<LabCluster> StartAsync(
        RealMachines machines,
        CancellationToken cancellationToken,
        params string[] nodes
    )
    {
        var cluster = new LabCluster(machines, nodes.Length == 0 ? Lab.Nodes : nodes);
        await Task.WhenAll(cluster._nodes.Select(node => cluster.StartAsync(node, cancellationToken)));
        string[] put = ["-X", "PUT", "--data-urlencode", $"value={Network}"];
        await cluster.AskAsync(cluster._nodes[0], put, cancellationToken);
        return cluster;
    }

    /// <summary>Backs up the cluster with its key material and its database, if any.</summary>
    public async Task<Stage> CaptureAsync(ControlPlane plane, LabServers? servers, CancellationToken cancellationToken)
    {
        var stage = Stage.Create([]);
        var recipient = stage.MakeKeys("escrow");
        stage.Configure(settings =>
            settings with
            {
                Endpoints = Urls,
                Etcd = [$"tls: {{{Client}}}"],
                Identity = "keys/identity.age, escrow/identity.age",
                Keys = plane.Keys(recipient),
                MySql = servers?.Access ?? [],
            }
        );
        using var backup = _machines.Start(stage.Service("backup", Stage.Cluster, "--json"));
        (await backup.EndAsync(cancellationToken)).AssertExitCode(0);
        return stage;
    }

    /// <summary>Asserts that each member has flannel's network, on the given machines or else on the original ones.</summary>
    public async Task HasNetworkAsync(CancellationToken cancellationToken, params string[] nodes)
    {
        foreach (var node in nodes.Length == 0 ? _nodes : nodes)
        {
            var output = await AskAsync(node, [], cancellationToken);
            Assert.Contains(Range, output, StringComparison.Ordinal);
        }
    }

    /// <summary>Removes the cluster from the machines, to simulate a total loss.</summary>
    public async Task BurnAsync(CancellationToken cancellationToken)
    {
        await _machines.ClearAsync(cancellationToken);
        await Task.WhenAll(
            Lab.Nodes.Select(node => _machines.ShellAsync(node, $"rm -rf {Pki} {Pki}.before-*", cancellationToken))
        );
    }

    public async ValueTask DisposeAsync()
    {
        await BurnAsync(CancellationToken.None);
        _folder.Dispose();
    }

    private static string Url(string node) => $"https://{Lab.Address(node)}:2379";

    private void PutCertificates(string node)
    {
        var there = Directory.CreateDirectory(_machines.Lab.Disk(node) + Pki).FullName;
        foreach (
            var file in new[]
            {
                Certificates.AuthorityFile,
                Certificates.AuthorityKeyFile,
                Certificates.ServerCertificateFile,
                Certificates.ServerKeyFile,
            }
        )
        {
            File.Copy(file, Path.Combine(there, Path.GetFileName(file)), overwrite: true);
        }
    }

    private async Task StartAsync(string node, CancellationToken cancellationToken)
    {
        PutCertificates(node);
        var (client, peer) = (Url(node), $"https://{Lab.Address(node)}:2380");
        var all = string.Join(',', _nodes.Select(other => $"{other}=https://{Lab.Address(other)}:2380"));
        string Tls(string peer) =>
            $"--{peer}client-cert-auth --{peer}cert-file={Pki}/server.crt --{peer}key-file={Pki}/server.key --{peer}trusted-ca-file={Pki}/ca.crt";
        await _machines.ShellAsync(
            node,
            $"""
            systemd-run --quiet --unit=etcd --property=Type=notify etcd --name {node} --data-dir /var/lib/etcd/old --enable-v2 \
              --initial-cluster {all} --initial-cluster-token old --log-level warn {Tls("")} {Tls("peer-")} \
              --listen-client-urls {client} --advertise-client-urls {client} --listen-peer-urls {peer} --initial-advertise-peer-urls {peer}
            """,
            cancellationToken
        );
    }

    private async Task<string> AskAsync(string node, string[] words, CancellationToken cancellationToken)
    {
        var command = _machines.Lab.Inside([
            "curl",
            "--silent",
            "--fail",
            "--noproxy",
            "*",
            "--cacert",
            Certificates.AuthorityFile,
            "--cert",
            Certificates.CertificateFile,
            "--key",
            Certificates.KeyFile,
            .. words,
            $"{Url(node)}{NetworkKey}",
        ]);
        return (await StockTools.RunAsync(command[0], command.Skip(1), cancellationToken: cancellationToken))
            .Succeeded()
            .Output;
    }
}
