using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.LiveCluster.Nodes;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>
/// Writes kubeadm's configuration for a new machine. Flags, volumes and the etcd image come from the captured manifests, so that changes
/// made by hand survive. Pure.
/// </summary>
internal sealed class KubeadmConfiguration(
    KubeadmMaterial material,
    KubeadmInventory inventory,
    ControlPlaneEndpoint endpoint
)
{
    private const string Separator = "\n---\n";

    // kubeadm derives these from the name and the address of the machine.
    private static readonly string[] s_perMachine =
    [
        "advertise-address",
        "etcd-servers",
        "name",
        "data-dir",
        "advertise-client-urls",
        "listen-client-urls",
        "listen-peer-urls",
        "initial-advertise-peer-urls",
        "initial-cluster",
        "initial-cluster-state",
        "initial-cluster-token",
        "force-new-cluster",
    ];

    // kubeadm adds these volumes itself, as far as the operating system has them.
    private static readonly string[] s_ownVolumes =
    [
        "k8s-certs",
        "kubeconfig",
        "flexvolume-dir",
        "ca-certs",
        "etc-ca-certificates",
        "etc-pki",
        "etc-pki-ca-trust",
        "etc-pki-tls-certs",
        "usr-share-ca-certificates",
        "usr-local-share-ca-certificates",
    ];

    /// <summary>The client URLs of the new members of an external etcd.</summary>
    public IReadOnlyList<string> EtcdEndpoints { get; init; } = [];

    private string ApiVersion => material.Cluster.ClusterConfiguration.TextAt("apiVersion")!;

    /// <summary>The documents for <c>kubeadm init phase</c> on a control plane.</summary>
    /// <param name="socket">See <see cref="NodeConfiguration.Registration"/>.</param>
    public string ForControlPlane(HostEntry host, string? socket)
    {
        var init = new
        {
            ApiVersion,
            Kind = "InitConfiguration",
            LocalAPIEndpoint = new { AdvertiseAddress = host.Address, BindPort = material.Files.Address.Port },
            NodeRegistration = NodeOf(host).Registration(socket),
            Patches = new { Directory = ManifestPatches.FolderIn(KubeadmSession.FolderOn(host)) },
        };
        return string.Join(Separator, Json(Cluster(host)), Json(init), Json(material.Cluster.KubeletConfiguration));
    }

    public NodeConfiguration NodeOf(HostEntry host) => new(material, inventory, host);

    /// <summary>The output of <see cref="ForControlPlane"/> with these flags of etcd set.</summary>
    public static string WithEtcdFlags(string configuration, IReadOnlyList<Flag> flags)
    {
        var documents = configuration.Split(Separator);
        var cluster = JsonNode.Parse(documents[0])!;
        var etcd = cluster.ObjectAt("etcd", "local")!;
        var kept = etcd["extraArgs"] is JsonObject map
            ? map.Select(pair => new Flag(pair.Key, $"{pair.Value}"))
            : etcd.ListAt("extraArgs").Select(pair => new Flag(pair.TextAt("name")!, pair.TextAt("value")!));
        etcd["extraArgs"] = KubeadmArguments.Of(
            cluster.TextAt("apiVersion")!,
            [.. kept.Where(old => flags.All(flag => flag.Name != old.Name)), .. flags]
        );
        return string.Join(Separator, [Json(cluster), .. documents[1..]]);
    }

    /// <summary>A copy of a ClusterConfiguration with the endpoint and the etcd of the new cluster.</summary>
    public JsonObject Moved(JsonObject configuration)
    {
        var moved = configuration.DeepClone().AsObject();
        if (ChangesEndpoint)
        {
            moved["controlPlaneEndpoint"] = $"{endpoint}";
        }

        if (inventory.ExternalEtcd)
        {
            Section(Section(moved, "etcd"), "external")["endpoints"] = JsonSerializer.SerializeToNode(EtcdEndpoints);
        }
        else
        {
            Section(Section(moved, "etcd"), "local")["dataDir"] = inventory.DataDirectory;
        }

        return moved;
    }

    public bool ChangesEndpoint => $"{endpoint}" != material.Cluster.Endpoint;

    private JsonObject Cluster(HostEntry host)
    {
        var cluster = Moved(material.Cluster.ClusterConfiguration);
        var files = NodeOf(host).ControlPlane;
        var server = Section(cluster, "apiServer");
        // kubeadm refuses a name that is not in lower case.
        server["certSANs"] = JsonSerializer.SerializeToNode(
            server
                .ListAt("certSANs")
                .Select(name => $"{name}")
                .Union(material.Cluster.CertificateNames.Select(name => name.ToLowerInvariant()))
        );
        // why also if none was configured: kubelets of additional control planes then use the same API server as the workers
        cluster["controlPlaneEndpoint"] = $"{endpoint}";
        foreach (
            var (key, name) in new[]
            {
                ("apiServer", StaticPod.ApiServer),
                ("controllerManager", StaticPod.ControllerManager),
                ("scheduler", StaticPod.Scheduler),
            }
        )
        {
            var section = Section(cluster, key);
            var pod = files.Component(name);
            section["extraArgs"] = FirstArguments(pod, files, host);
            section["extraVolumes"] = new JsonArray([
                .. pod.Volumes.Where(volume => !s_ownVolumes.Contains(volume.Name)).Select(Volume),
            ]);
        }

        if (cluster.ObjectAt("etcd", "local") is { } local)
        {
            ConfigureEtcd(local, files, host);
        }

        return cluster;
    }

    private void ConfigureEtcd(JsonObject local, ControlPlaneFiles files, HostEntry host)
    {
        var etcd = files.Component(StaticPod.Etcd);
        local["extraArgs"] = FirstArguments(etcd, files, host);
        // why: kubeadm's default tag changes between its patch releases
        if (etcd.Image.LastIndexOf("/etcd:", StringComparison.Ordinal) is > 0 and var at && !etcd.Image.Contains('@'))
        {
            (local["imageRepository"], local["imageTag"]) = (etcd.Image[..at], etcd.Image[(at + "/etcd:".Length)..]);
        }
    }

    /// <summary>The flags of a captured component for a new machine.</summary>
    /// <param name="oldAddress">Replaced only where the component listens. Other flags, such as the issuer of tokens, are the same everywhere.</param>
    public static List<Flag> FlagsOf(StaticPod pod, string oldAddress, HostEntry host) =>
        [
            .. pod
                .Flags.Where(flag => !s_perMachine.Contains(flag.Name))
                .Select(flag =>
                    flag.Name is "bind-address" or "address" or "external-hostname"
                    || flag.Name.StartsWith("listen-", StringComparison.Ordinal)
                        ? flag with
                        {
                            Value = AddressText.Replace(flag.Value, oldAddress, host.Address),
                        }
                        : flag
                ),
        ];

    // kubeadm drops or sorts the repetitions of a flag, so a patch appends them.
    private JsonNode FirstArguments(StaticPod pod, ControlPlaneFiles files, HostEntry host) =>
        KubeadmArguments.Of(ApiVersion, [.. FlagsOf(pod, files.Address.Host, host).DistinctBy(flag => flag.Name)]);

    // why OrCreate: a folder or file for logs does not exist on a new machine
    private static JsonNode? Volume(HostPathVolume volume) =>
        JsonSerializer.SerializeToNode(
            new
            {
                volume.Name,
                volume.HostPath,
                volume.MountPath,
                volume.ReadOnly,
                PathType = volume.Type is "Directory" or "File" ? $"{volume.Type}OrCreate" : volume.Type,
            },
            DrJson.Line
        );

    private static JsonObject Section(JsonObject parent, string key) => (parent[key] ??= new JsonObject()).AsObject();

    private static string Json(object document) => JsonSerializer.Serialize(document, DrJson.Line);
}
