using System.Security.Cryptography;
using Dr.Infrastructure.Hosts;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>
/// A control plane on lab machines. In the old cluster, node1 runs the only API server, as a unit with its certificates. In the new
/// cluster, node1 and node2 each run one if they are part of it. The controller manager and the scheduler are off in the old cluster, so
/// that it has pending work. If the test also has servers, the old cluster's worker is on node6 and the new one's is on node7.
/// </summary>
internal sealed class ControlPlane : IAsyncDisposable
{
    /// <summary>A static manifest, which is restored although no kubelet reads it.</summary>
    public const string Manifest = "/etc/kubernetes/manifests/idle.yaml";

    private const string Server = "kube-apiserver";
    private const string Manager = "kube-controller-manager";
    private const string Scheduler = "kube-scheduler";
    private const string Units = "/etc/systemd/system";
    private const string Programs = "/usr/bin";
    private const string Pki = "/etc/kubernetes/pki";
    private const string Admin = "/etc/kubernetes/admin.conf";
    private const int Port = 6443;

    // why: no client connects to them, so they need no certificate
    private static readonly string[] s_client = [$"--kubeconfig={Admin}", "--port=0", "--secure-port=0"];
    private readonly Lab _lab;
    private readonly TestFolder _folder = TestFolder.Create("control-plane");
    private readonly ApiServerCertificates _certificates;
    private readonly (string Certificate, string Key) _admin;
    private readonly string _encryptionKey = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
    private readonly string _bootstrapToken = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16));

    private readonly LabCluster _members;
    private readonly LabServers? _servers;

    private ControlPlane(Lab lab, LabCluster members, LabServers? servers)
    {
        (_lab, _members, _servers) = (lab, members, servers);
        _certificates = ApiServerCertificates.Create(_folder.SubFolder("pki"), [Lab.Address("node1")]);
        _admin = _certificates.User("admin", "system:masters");
    }

    /// <summary>The inventory of the whole cluster.</summary>
    public string Inventory => _folder.File("inventory.yaml");

    /// <summary>Parts of its key material, as text to search for in output.</summary>
    public IReadOnlyList<string> Secrets =>
        [_encryptionKey, _bootstrapToken, File.ReadLines(_certificates.AccountKeyFile).ElementAt(1)];

    /// <summary>Lines below <c>keys:</c> of dr.yaml.</summary>
    public IReadOnlyList<string> Keys(string recipient) =>
        [
            $"recipients: [{recipient}]",
            // why: test certificates are valid for two days
            "expiry: 1d",
            $"defaults: {{ssh: {{user: root, identityFile: {_lab.IdentityFile}}}}}",
            "hosts:",
            $"  - {{name: node1, address: {Lab.Address("node1")}, ssh: {{hostKey: {_lab.HostKey("node1")}, user: root, identityFile: {_lab.IdentityFile}}}}}",
            .. Beside($"  - {_servers?.Host()}"),
            "bundles:",
            $"  etcd: {{host: node1, paths: [{LabCluster.Pki}]}}",
            $"  control-plane: {{host: node1, paths: [{Pki}, {Admin}, {Manifest}, \"{Units}/kube-*.service\"]}}",
            .. Beside(
                $"  worker: {{host: {Lab.Servers}, paths: [{LabWorker.Kubeconfig}, {LabWorker.Unit}, {LabFlannel.Pki}, {LabFlannel.Unit}]}}",
                $"  rancher: {{host: {Lab.Servers}, paths: [{LabRancher.Unit}]}}",
                $"  load-balancer: {{host: {Lab.Servers}, paths: [{LabServers.Balancer}]}}"
            ),
        ];

    /// <summary>Starts the old control plane on node1, with the given etcd members and optional servers.</summary>
    public static async Task<ControlPlane> StartAsync(
        Lab lab,
        LabCluster members,
        LabServers? servers,
        CancellationToken cancellationToken
    )
    {
        var plane = new ControlPlane(lab, members, servers);
        plane.WriteInventory(Lab.Nodes);
        plane.WriteSecrets();
        foreach (var file in Directory.GetFiles(PkiOf(plane)))
        {
            plane.Put("node1", $"{Pki}/{Path.GetFileName(file)}", file);
        }

        plane.Put("node1", $"{Pki}/etcd-ca.crt", members.Certificates.AuthorityFile);
        plane.Put("node1", $"{Pki}/etcd-client.crt", members.Certificates.CertificateFile);
        plane.Put("node1", $"{Pki}/etcd-client.key", members.Certificates.KeyFile);
        var disk = lab.Disk("node1");
        Directory.CreateDirectory(Path.GetDirectoryName(disk + Manifest)!);
        File.WriteAllText(disk + Manifest, "apiVersion: v1\nkind: Pod\nmetadata: {name: idle}\n");
        File.WriteAllLines(disk + Admin, plane.Kubeconfig(plane._admin));
        File.WriteAllText($"{disk}{Units}/{Server}.service", Unit(Server, plane.ServerFlags()));
        File.WriteAllText($"{disk}{Units}/{Manager}.service", Unit(Manager, ManagerFlags()));
        File.WriteAllText($"{disk}{Units}/{Scheduler}.service", Unit(Scheduler, s_client));
        await plane.ShellAsync(
            "node1",
            $"systemctl daemon-reload; systemctl enable -q --now {Server}",
            cancellationToken
        );
        await plane.AwaitReadyAsync("node1", cancellationToken);
        return plane;
    }

    public Task AwaitReadyAsync(string node, CancellationToken cancellationToken) =>
        Waiting.UntilAsync(
            $"the API server of {node} is ready",
            Waiting.WaitTimeout,
            async token => (await KubectlAsync(node, ["get", "--raw", "/readyz"], token)).ExitCode == 0,
            cancellationToken
        );

    /// <summary>Rewrites the inventory for a new cluster.</summary>
    /// <param name="nodes">The machines that get an etcd member.</param>
    /// <param name="master">A dedicated master. If null, node1 and node2 are masters, provided that they have etcd members.</param>
    public void WriteInventory(IReadOnlyList<string> nodes, string? master = null)
    {
        IReadOnlyList<string> masters = master is null ? [.. nodes.Intersect(["node1", "node2"])] : [master];
        string Roles(string node) =>
            node == master ? "[master]"
            : masters.Contains(node) ? "[etcd, master]"
            : "[etcd]";
        var machines = nodes.Union(masters);
        File.WriteAllLines(
            Inventory,
            [
                $"cluster: {Stage.Cluster}",
                // why: five machines share one disk, and must not be refused because it is busy
                "hardware: poc",
                "defaults:",
                "  kind: ssh",
                $"  ssh: {{user: root, identityFile: {_lab.IdentityFile}}}",
                "hosts:",
                .. machines.Select(node => Host(node, Roles(node))),
                .. Beside(
                    $"  - {_servers?.Host("roles: [database, rancher, load-balancer], ")}",
                    Host(Lab.Spare, "[worker]")
                ),
                "etcd:",
                .. _members.Tls.Select(line => $"  {line}"),
                "keys:",
                "  bundles:",
                $"    etcd: [{string.Join(", ", nodes)}]",
                $"    control-plane: [{string.Join(", ", masters)}]",
                .. Beside(
                    $"    rancher: [{Lab.Servers}]",
                    $"    worker: [{Lab.Spare}]",
                    $"    load-balancer: [{Lab.Servers}]"
                ),
                "services:",
                "  - role: master",
                $"    units: [{Server}, {Manager}, {Scheduler}]",
                $"    ready: https://{{address}}:{Port}/readyz",
                "    within: 60s",
                .. Beside(
                    $"  - {{role: rancher, units: [{LabRancher.Name}], ready: \"http://{{address}}:8080/ping\"}}",
                    "  - {role: worker, units: [flanneld, docker, kubelet], ready: \"http://{address}:10248/healthz\"}",
                    "  - {role: load-balancer, units: [haproxy]}"
                ),
                .. _servers?.Sections ?? [],
            ]
        );
    }

    /// <summary>A kubeconfig of the kubelet of that machine.</summary>
    public IReadOnlyList<string> KubeletConfig(string node) =>
        Kubeconfig(_certificates.User($"system:node:{node}", "system:nodes"));

    /// <summary>Runs stock kubectl against that machine's API server, whose certificate must be valid for its address.</summary>
    public Task<ToolResult> KubectlAsync(
        string node,
        IEnumerable<string> arguments,
        CancellationToken cancellationToken
    )
    {
        var command = _lab.Inside([
            KubernetesVersion.V120.Binary("kubectl"),
            $"--server=https://{Lab.Address(node)}:{Port}",
            $"--certificate-authority={_certificates.AuthorityFile}",
            $"--client-certificate={_admin.Certificate}",
            $"--client-key={_admin.Key}",
            $"--cache-dir={_folder.File("cache")}",
            "--request-timeout=10s",
            .. arguments,
        ]);
        // why: this machine's proxy is unreachable from the lab's network
        var environment = new Dictionary<string, string> { ["NO_PROXY"] = "*", ["no_proxy"] = "*" };
        return StockTools.RunAsync(
            command[0],
            command.Skip(1),
            environment: environment,
            cancellationToken: cancellationToken
        );
    }

    /// <summary>Removes the control plane from the machines, to simulate a total loss.</summary>
    public Task BurnAsync(CancellationToken cancellationToken)
    {
        const string All = $"{Manager} {Scheduler} {Server}";
        var script =
            $"{RealMachines.Kill(All)}; systemctl disable -q {All} 2>/dev/null; rm -rf /etc/kubernetes {Units}/kube-*; systemctl daemon-reload";
        return Task.WhenAll(Lab.Nodes.Select(node => ShellAsync(node, script, cancellationToken)));
    }

    public async ValueTask DisposeAsync()
    {
        await BurnAsync(CancellationToken.None);
        _certificates.Dispose();
        _folder.Dispose();
    }

    /// <summary>A self-contained kubeconfig that works on any machine. It points to the API server on node1.</summary>
    private IReadOnlyList<string> Kubeconfig((string Certificate, string Key) user)
    {
        return
        [
            "apiVersion: v1",
            "kind: Config",
            "current-context: lab",
            $"clusters: [{{name: lab, cluster: {{server: https://{Lab.Address("node1")}:{Port}, certificate-authority-data: {Data(_certificates.AuthorityFile)}}}}}]",
            $"users: [{{name: user, user: {{client-certificate-data: {Data(user.Certificate)}, client-key-data: {Data(user.Key)}}}}}]",
            "contexts: [{name: lab, context: {cluster: lab, user: user}}]",
        ];

        static string Data(string file) => Convert.ToBase64String(File.ReadAllBytes(file));
    }

    private static string PkiOf(ControlPlane plane) => Path.GetDirectoryName(plane._certificates.AuthorityFile)!;

    private static string Unit(string program, IEnumerable<string> flags) =>
        $"[Service]\nExecStart={Programs}/{program} {string.Join(' ', flags)}\nRestart=on-failure\n\n[Install]\nWantedBy=multi-user.target\n";

    private string[] ServerFlags() =>
        [
            $"--etcd-servers={string.Join(',', _members.Urls)}",
            $"--etcd-cafile={Pki}/etcd-ca.crt",
            $"--etcd-certfile={Pki}/etcd-client.crt",
            $"--etcd-keyfile={Pki}/etcd-client.key",
            $"--advertise-address={Lab.Address("node1")}",
            $"--bind-address={Lab.Address("node1")}",
            $"--secure-port={Port}",
            $"--tls-cert-file={Pki}/server.crt",
            $"--tls-private-key-file={Pki}/server.key",
            $"--client-ca-file={Pki}/ca.crt",
            "--service-account-issuer=https://kubernetes.default.svc",
            $"--service-account-key-file={Pki}/accounts.pub",
            $"--service-account-signing-key-file={Pki}/accounts.key",
            // why: without these two files it does not start
            $"--encryption-provider-config={Pki}/encryption.yaml",
            $"--token-auth-file={Pki}/bootstrap.csv",
            "--service-cluster-ip-range=10.96.0.0/16",
            // why: machine names do not resolve in the lab
            "--kubelet-preferred-address-types=InternalIP",
            "--authorization-mode=Node,RBAC",
        ];

    private static string[] ManagerFlags() =>
        [
            .. s_client,
            $"--service-account-private-key-file={Pki}/accounts.key",
            $"--root-ca-file={Pki}/ca.crt",
            "--controllers=serviceaccount,serviceaccount-token,deployment,replicaset,nodelifecycle,persistentvolume-binder",
        ];

    private void WriteSecrets()
    {
        File.WriteAllText(
            Path.Combine(PkiOf(this), "encryption.yaml"),
            // why: it names no other provider, so that a Secret which is not encrypted cannot be read
            $$$"""
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
              - resources: [secrets]
                providers: [{aescbc: {keys: [{name: lab, secret: "{{{_encryptionKey}}}"}]}}]
            """
        );
        File.WriteAllText(Path.Combine(PkiOf(this), "bootstrap.csv"), $"{_bootstrapToken},kubelet,1\n");
    }

    /// <summary>A machine as an entry of <c>hosts</c>.</summary>
    private string Host(string node, string roles) =>
        $"  - {{name: {node}, address: {Lab.Address(node)}, roles: {roles}, ssh: {{hostKey: {_lab.HostKey(node)}, user: root, identityFile: {_lab.IdentityFile}}}}}";

    /// <summary>Returns these lines only if the test also has servers.</summary>
    private string[] Beside(params string[] lines) => _servers is null ? [] : lines;

    // why: bypasses the network, which is not under test here and is slow for a hundred megabytes
    private void Put(string node, string path, string file)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_lab.Disk(node) + path)!);
        File.Copy(file, _lab.Disk(node) + path, overwrite: true);
    }

    private async Task ShellAsync(string node, string script, CancellationToken cancellationToken) =>
        await _lab.Host(node).RunAsync(HostCommand.Shell(script), cancellationToken);
}
