using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.LiveCluster.Nodes;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>What one host takes over from the node that it replaces. Pure.</summary>
internal sealed class NodeConfiguration(KubeadmMaterial material, KubeadmInventory inventory, HostEntry host)
{
    private const string DefaultAuthority = "/etc/kubernetes/pki/ca.crt";

    /// <summary>The node whose labels, taints and settings it gets. An additional control plane is set up like the captured ones.</summary>
    public ClusterNode? Model =>
        Predecessor
        ?? (
            KubeadmSteps.IsControlPlane(host)
            && material.Cluster.Nodes.FirstOrDefault(node => node.IsControlPlane) is { } other
                ? other with
                {
                    Labels = [],
                    Kubelet = null,
                }
                : null
        );

    /// <summary>The captured control plane whose flags and files it gets.</summary>
    public ControlPlaneFiles ControlPlane =>
        field ??= Predecessor is { } node ? material.ControlPlane(node.Name) : material.Files;

    /// <summary>Whether <see cref="Files"/> were read from this very node, and not from another one.</summary>
    public bool HasOwnFiles => Predecessor?.Name == host.Name && material.Nodes.Of(host.Name).Count > 0;

    /// <summary>The captured files for this machine, including manifests.</summary>
    public IReadOnlyList<BundleFile> Files =>
        KubeadmSteps.IsControlPlane(host) ? ControlPlane.Files
        : Predecessor is { } node ? material.Nodes.Of(node.Name)
        : [];

    /// <summary>The manifests of the static pods that kubeadm does not write, as far as the inventory names them.</summary>
    public IEnumerable<BundleFile> StaticPods =>
        Files.Where(file => inventory.StaticPods.Any(name => file.Path == $"{StaticPod.Folder}/{name}"));

    /// <summary>The path of the runtime's socket on the captured node; null if it is not known.</summary>
    public string? CapturedSocket =>
        (Model?.Kubelet?.RuntimeEndpoint() ?? Model?.CriSocket)?.Replace("unix://", "", StringComparison.Ordinal);

    /// <summary>Where the kubelet expects the cluster's certificate authority.</summary>
    public string AuthorityPath =>
        Kubelet.ClientAuthority() is { } path && path.EndsWith(".crt", StringComparison.Ordinal)
            ? path
            : DefaultAuthority;

    public bool RequestsServingCertificate =>
        Kubelet.Configuration.IsTrueAt("serverTLSBootstrap") || Kubelet.Flag("rotate-server-certificates") == "true";

    public bool AllowsSwap =>
        (bool?)Kubelet.Configuration.At("failSwapOn") == false || Kubelet.Flag("fail-swap-on") == "false";

    private ClusterNode? Predecessor =>
        material.Cluster.Node(inventory.PredecessorOf(host.Name)) is { } node
        && node.IsControlPlane == KubeadmSteps.IsControlPlane(host)
            ? node
            : null;

    private KubeletSettings Kubelet => Model?.Kubelet ?? new KubeletSettings([], material.Cluster.KubeletConfiguration);

    private string ApiVersion => material.Cluster.ClusterConfiguration.TextAt("apiVersion")!;

    /// <param name="socket">The path of the runtime's socket; null lets kubeadm search, which fails if it finds two.</param>
    public JsonObject Registration(string? socket)
    {
        var registration = new JsonObject { ["name"] = host.Name };
        if (Model is { } model)
        {
            registration["taints"] = model.Taints.DeepClone();
        }

        if (socket is not null)
        {
            registration["criSocket"] = $"unix://{socket}";
        }

        // why not with dual-stack networking: one address would hide the other
        var isDualStack =
            material.Cluster.ClusterConfiguration.TextAt("networking", "serviceSubnet")?.Contains(',') == true;
        var own = Kubelet
            .PortableFlags()
            .GroupBy(flag => flag.Name)
            .Select(same => new Flag(
                same.Key,
                Relocate(
                    same.Key is "node-labels" or "feature-gates"
                        ? string.Join(',', same.Select(flag => flag.Value).Distinct())
                        : same.Last().Value
                )
            ));
        registration["kubeletExtraArgs"] = KubeadmArguments.Of(
            ApiVersion,
            [.. own, .. isDualStack ? [] : new[] { new Flag("node-ip", host.Address) }]
        );
        return registration;
    }

    /// <summary>The JSON patch that turns the cluster's KubeletConfiguration into this node's.</summary>
    public byte[] KubeletPatch()
    {
        var own = Kubelet.Configuration.Count > 0 ? Kubelet.Configuration : material.Cluster.KubeletConfiguration;
        var shared = material.Cluster.KubeletConfiguration;
        var operations =
            from key in own.Concat(shared).Select(member => member.Key).Distinct()
            where KubeletSettings.IsPortable(key) && !JsonNode.DeepEquals(own[key], shared[key])
            select new JsonObject
            {
                ["op"] = "add",
                ["path"] = $"/{key}",
                ["value"] = own[key]?.DeepClone(),
            };
        return Encoding.UTF8.GetBytes(Relocate(new JsonArray([.. operations]).ToJsonString()));
    }

    /// <summary>The input of <c>kubeadm join</c>, one document per line: a kubeconfig with a key, and the configuration that names it.</summary>
    /// <param name="bootstrap">With these, kubeadm needs neither a token nor anonymous access.</param>
    public string ForJoin(ControlPlaneEndpoint endpoint, ClientCredentials bootstrap, string? socket)
    {
        var folder = KubeadmSession.FolderOn(host);
        var kubeconfig = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Config",
            ["current-context"] = "join",
            ["clusters"] = Entry(
                "cluster",
                new JsonObject
                {
                    ["server"] = $"https://{endpoint}",
                    ["certificate-authority-data"] = Encode(bootstrap.Authority),
                }
            ),
            ["users"] = Entry(
                "user",
                new JsonObject
                {
                    ["client-certificate-data"] = Encode(bootstrap.Certificate),
                    ["client-key-data"] = Encode(bootstrap.Key),
                }
            ),
            ["contexts"] = Entry("context", new JsonObject { ["cluster"] = "join", ["user"] = "join" }),
        };
        var join = new
        {
            ApiVersion,
            Kind = "JoinConfiguration",
            CaCertPath = AuthorityPath,
            Discovery = new { File = new { KubeConfigPath = $"{folder}/discovery.conf" } },
            NodeRegistration = Registration(socket),
            Patches = new { Directory = ManifestPatches.FolderIn(folder) },
        };
        return $"{kubeconfig.ToJsonString()}\n{JsonSerializer.Serialize(join, DrJson.Line)}\n";

        static JsonArray Entry(string kind, JsonObject content) =>
            [new JsonObject { ["name"] = "join", [kind] = content }];

        static string Encode(string pem) => Convert.ToBase64String(Encoding.ASCII.GetBytes(pem));
    }

    private string Relocate(string text) => AddressText.Replace(text, Model?.Address, host.Address);
}
