using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;

namespace Dr.EtcdObjects.Sandboxes;

/// <summary>
/// An API server on the sandbox's etcd members. It runs without controllers, calls no webhooks and does not advertise itself.
/// </summary>
public sealed class SandboxApiServer(Sandbox sandbox, string program, Inventory inventory)
{
    public const string Hint =
        "run `dr-service tools fetch`; or, as for k3s, download the cluster's version of kube-apiserver from https://kubernetes.io/releases/download/, and set clusters[].proof.binaries.kubernetes in dr.yaml to its folder";

    /// <summary>A server without the key of the Secrets cannot list them, so its informers never synchronize.</summary>
    private const string ReadinessPath = $"{ApiPath.Readiness}?exclude=informer-sync";

    private const string Name = "kube-apiserver";

    /// <summary>The path of the cluster's file for encryption at rest; null to read only unencrypted objects.</summary>
    public string? EncryptionConfiguration { get; init; }

    /// <summary>Then it reads each object from etcd, and starts faster: it has no cache, and creates no roles or flow schemas.</summary>
    public bool OnlyDecodes { get; init; }

    /// <returns>A client that may read everything.</returns>
    /// <exception cref="DrException">It does not answer.</exception>
    public async Task<ApiClient> StartAsync(CancellationToken cancellationToken)
    {
        var folder = sandbox.NewFolder(Name);
        var service = new ServiceDefinition(Name, folder, [program, .. Arguments(folder)])
        {
            // Fewer garbage collections take a tenth off its start, for up to 200 MiB.
            Environment = OnlyDecodes ? new Dictionary<string, string> { ["GOGC"] = "300" } : [],
        };
        var kubeconfig = await WriteKubeconfigAsync(folder, cancellationToken);
        return await sandbox.ServeAsync(
            service,
            () => ConnectAsync(kubeconfig, cancellationToken),
            $"check that {program} has the version of the cluster",
            cancellationToken
        );
    }

    private async Task<ApiClient> ConnectAsync(string kubeconfig, CancellationToken cancellationToken)
    {
        var client = await ApiClient.ConnectAsync(
            new() { Kubeconfig = kubeconfig, ReadinessPath = ReadinessPath },
            sandbox.Clock,
            cancellationToken
        );
        try
        {
            // The server reports its version before it can serve objects.
            await client.GetJsonAsync("read the namespaces", "/api/v1/namespaces?limit=1", cancellationToken);
            return client;
        }
        catch
        {
            client.Dispose();
            throw;
        }
    }

    private EtcdInventory Etcd => inventory.RequiredEtcd;

    private string Address => inventory.Hosts[0].Address;

    private int Port => Etcd.Members[0].ClientUrl.Port + 2;

    private IEnumerable<string> Arguments(string folder) =>
        [
            $"--etcd-servers={string.Join(',', Etcd.Members.Select(member => EtcdPlanner.Text(member.ClientUrl)))}",
            $"--etcd-cafile={Etcd.ClientTls!.Ca}",
            $"--etcd-certfile={Etcd.ClientTls.Certificate}",
            $"--etcd-keyfile={Etcd.ClientTls.Key}",
            "--etcd-compaction-interval=0",
            $"--bind-address={Address}",
            $"--secure-port={Port}",
            // The server refuses to advertise a loopback address. This one is reserved for documentation.
            "--advertise-address=192.0.2.10",
            "--endpoint-reconciler-type=none",
            $"--cert-dir={folder}",
            $"--tls-cert-file={Etcd.Tls!.Certificate}",
            $"--tls-private-key-file={Etcd.Tls.Key}",
            $"--client-ca-file={Etcd.Tls.Ca}",
            "--service-account-issuer=https://kubernetes.default.svc",
            $"--service-account-key-file={Etcd.Tls.Certificate}",
            $"--service-account-signing-key-file={Etcd.Tls.Key}",
            "--service-cluster-ip-range=10.96.0.0/16",
            // Only this process has a certificate of the sandbox's authority.
            .. OnlyDecodes
                ?
                [
                    "--authorization-mode=AlwaysAllow",
                    "--anonymous-auth=false",
                    "--watch-cache=false",
                    "--enable-priority-and-fairness=false",
                ]
                : (string[])["--authorization-mode=RBAC"],
            "--allow-privileged=true",
            .. EncryptionConfiguration is { } keys ? [$"--encryption-provider-config={keys}"] : Array.Empty<string>(),
            // Its writes at startup would be sent to the webhooks of the real cluster. The other two plugins need controllers that issue
            // service account tokens and track quota usage.
            "--disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook,ServiceAccount,ResourceQuota",
        ];

    private async Task<string> WriteKubeconfigAsync(string folder, CancellationToken cancellationToken)
    {
        var path = Path.Combine(folder, "kubeconfig");
        var tls = Etcd.ClientTls!;
        var text = $$"""
            apiVersion: v1
            kind: Config
            current-context: sandbox
            contexts: [{name: sandbox, context: {cluster: sandbox, user: sandbox } }]
            clusters: [{name: sandbox, cluster: {server: "https://{{Address}}:{{Port}}", certificate-authority: "{{tls.Ca}}" } }]
            users: [{name: sandbox, user: {client-certificate: "{{tls.Certificate}}", client-key: "{{tls.Key}}" } }]
            """;
        using var content = new MemoryStream(System.Text.Encoding.UTF8.GetBytes(text));
        await sandbox.Host.PutAsync(path, content, cancellationToken);
        return path;
    }
}
