using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Infrastructure.Yaml;
using Dr.LiveCluster.Nodes;
using Dr.LiveCluster.Workloads;
using Dr.Randomness;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Capture;

/// <summary>Reads the material for a rebuild from the first control plane that has all of it. Writes nothing there.</summary>
public sealed class KubeadmReader(TimeProvider clock, IRandomSource random)
{
    private static readonly TimeSpan s_certificateLifetime = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_expiryWarning = TimeSpan.FromDays(30);

    /// <summary>Gives the login for the address or the name of another machine; null reads one control plane only.</summary>
    public Func<string, IHost>? Login { get; init; }

    /// <exception cref="DrException">No control plane could be read; the message has the reason for each.</exception>
    public async Task<KubeadmReading> ReadAsync(IReadOnlyList<IHost> hosts, CancellationToken cancellationToken)
    {
        var failures = new List<(string Host, DrException Error)>();
        foreach (var host in hosts)
        {
            try
            {
                var (files, names) = await new NodeReader(host).ReadControlPlaneAsync(cancellationToken);
                var cluster = await ReadClusterAsync(files, cancellationToken) with { CertificateNames = names };
                var facts = new BundleFacts("kubeadm", host.Name, [.. files.Files.Select(KeyReading.Facts)], []);
                var reading = new KubeadmReading(
                    new KubeadmMaterial(cluster, files),
                    facts,
                    [.. failures.Select(Skipped), .. Expiring(facts, files)]
                );
                return Login is null
                    ? reading
                    : await new MachineReader(Login).CompleteAsync(reading, host, cancellationToken);
            }
            catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
            {
                failures.Add((host.Name, exception));
            }
        }

        throw new SourceUnavailableException(
            $"cannot read any control plane: {string.Join("; ", failures.Select(failure => $"{failure.Host}: {failure.Error.Message}"))}",
            failures[0].Error.Hint
        );
    }

    // The certificate comes from the captured authority, so an answer also proves that the files belong to this cluster.
    private async Task<KubeadmCluster> ReadClusterAsync(ControlPlaneFiles files, CancellationToken cancellationToken)
    {
        using var api = await AdministratorLogin.ConnectAsync(
            files.Address,
            files.ApiCredentials(s_certificateLifetime, clock, random),
            clock,
            cancellationToken
        );
        var configuration = await ReadConfigMapAsync(
            api,
            KubeadmCluster.ConfigMap.Name,
            "ClusterConfiguration",
            cancellationToken
        );
        var endpoint = configuration.TextAt("controlPlaneEndpoint") is { Length: > 0 } named
            ? ControlPlaneEndpoint.Parse(named, files.Address.Port)
            : files.Address;
        // why not by the manifest alone: it may have been moved away for maintenance
        var etcd = configuration.At("etcd", "external") is null ? files.Component(StaticPod.Etcd) : null;
        var drivers = await api.ListAsync(ApiTypes.CsiNodes, node => node, cancellationToken);
        return new KubeadmCluster(
            configuration,
            await ReadConfigMapAsync(api, "kubelet-config", "kubelet", cancellationToken),
            $"{endpoint}",
            etcd is null
                ? null
                : etcd.OnHost(etcd.Flag("data-dir") ?? "")
                    ?? Dr.Sources.Kubeadm.Planning.KubeadmInventory.DefaultDataDirectory,
            [.. files.OtherPods.Select(pod => Path.GetFileName(pod.Path))],
            await api.ListAsync(
                ApiTypes.Nodes,
                node => ClusterNode.Of(node).WithoutTopology(drivers),
                cancellationToken
            ),
            await Workload.ListReadyAsync(api, cancellationToken)
        )
        {
            EtcdEndpoints = etcd is null ? files.ApiServer.Flag("etcd-servers")?.Split(',') ?? [] : [],
        };
    }

    private static async Task<JsonObject> ReadConfigMapAsync(
        ApiClient api,
        string map,
        string key,
        CancellationToken cancellationToken
    )
    {
        var name = new ObjectName(ApiTypes.ConfigMaps, ApiCalls.KubeSystem, map);
        return (await api.FindAsync(name, cancellationToken)).TextAt("data", key) is { } text
            ? YamlJson.ReadObject(text, $"{name}")
            : throw new DrException(
                ErrorCode.Failed,
                $"a rebuild needs the key {key} of the ConfigMap kube-system/{map}, which does not exist",
                "create it with `kubeadm init phase upload-config all --config FILE`; Dr supports kubeadm 1.24 and later"
            );
    }

    private IReadOnlyList<Finding> Expiring(BundleFacts facts, ControlPlaneFiles files)
    {
        var authorities = facts with { Files = [.. facts.Files.IntersectBy(files.Authorities, file => file.Path)] };
        return new KeyRules(clock.GetUtcNow(), s_expiryWarning).Evaluate(
            new KeyFacts { Bundles = [authorities] },
            null
        );
    }

    private static Finding Skipped((string Host, DrException Error) failure) =>
        new(
            Severity.Notice,
            Codes.Kubeadm.ControlPlaneSkipped,
            failure.Host,
            $"another control plane was read instead: {failure.Error.Message}",
            failure.Error.Hint
        );
}

/// <param name="Facts">What may be known of the files without an identity.</param>
public sealed record KubeadmReading(KubeadmMaterial Material, BundleFacts Facts, IReadOnlyList<Finding> Findings)
{
    public string Describe() =>
        $"Kubernetes {Material.Cluster.KubernetesVersion}, {HumanText.Count(Material.Cluster.Nodes.Count, "node")}, {HumanText.Count(Facts.Files.Count, "file")} from {Facts.Host}";
}
