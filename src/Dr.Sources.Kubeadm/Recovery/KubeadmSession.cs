using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Capture;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>What the kubeadm steps of one process share: the opened material, the hosts, and certificates that exist in memory only.</summary>
internal sealed class KubeadmSession
{
    private static readonly TimeSpan s_certificateLifetime = TimeSpan.FromDays(1);

    private KubeadmSession(
        KubeadmMaterial material,
        Inventory inventory,
        ControlPlaneEndpoint endpoint,
        RestoreSetup setup
    )
    {
        (Material, Inventory, Endpoint, Clock, Random) = (material, inventory, endpoint, setup.Clock, setup.Random);
        Hosts = HostSet.Of(inventory, Clock);
        Configuration = new KubeadmConfiguration(material, Settings, endpoint)
        {
            EtcdEndpoints =
            [
                .. inventory.RequiredEtcd.Members.Select(member => member.ClientUrl.GetLeftPart(UriPartial.Authority)),
            ],
        };

        EtcdCredentials = Settings.ExternalEtcd
            ? material.Files.EtcdClient
            : material.Files.EtcdCredentials("root", s_certificateLifetime, Clock, Random);
    }

    public KubeadmMaterial Material { get; }

    public Inventory Inventory { get; }

    public KubeadmInventory Settings => Inventory.RequiredKubeadm;

    public ControlPlaneEndpoint Endpoint { get; }

    public KubeadmConfiguration Configuration { get; }

    /// <summary>Null if the API servers use none.</summary>
    public ClientCredentials? EtcdCredentials { get; }

    public HostSet Hosts { get; }

    public TimeProvider Clock { get; }

    public IRandomSource Random { get; }

    /// <summary>Opens the point, or reads a running control plane if one is being replaced.</summary>
    /// <exception cref="DrException">The material cannot be read, or does not fit the inventory.</exception>
    public static async Task<KubeadmSession> OpenAsync(
        Inventory inventory,
        RestoreSource source,
        RestoreSetup setup,
        CancellationToken cancellationToken
    )
    {
        if (inventory.RequiredKubeadm.ExternalEtcd && source is RestoreSource.FromMembers)
        {
            throw new DrException(
                ErrorCode.Usage,
                "cannot replace a machine of a kubeadm cluster with an external etcd",
                "replace an etcd member with an inventory that has no `kubeadm` section, and a control plane with `kubeadm join`"
            );
        }

        var material = source is RestoreSource.FromPoint point
            ? await KubeadmMaterial.OpenAsync(point.Point, point.Reader, cancellationToken)
            : await ReadRunningAsync(inventory, ((RestoreSource.FromMembers)source).Replaced, setup, cancellationToken);
        RequireSameTopology(material.Cluster, inventory.RequiredKubeadm);
        // why not when replacing: only one control plane is read, and the pod may belong to another node
        if (
            source is RestoreSource.FromPoint
            && inventory.RequiredKubeadm.StaticPods.Except(material.Cluster.StaticPods).FirstOrDefault() is { } unknown
        )
        {
            throw new DrException(
                ErrorCode.Usage,
                $"the inventory names the static pod {unknown}, which the cluster did not have",
                "remove it from kubeadm.staticPods"
            );
        }

        // why not when replacing: the other nodes keep the endpoint that they have
        var endpoint =
            (source is RestoreSource.FromPoint ? inventory.RequiredKubeadm.Endpoint : null)
            ?? material.Cluster.Endpoint;
        return new KubeadmSession(material, inventory, ControlPlaneEndpoint.Parse(endpoint), setup);
    }

    public static string FolderOn(HostEntry host) => $"{host.Directory}/.dr";

    /// <summary>The finding for a node that could not be set up. The other nodes continue without it.</summary>
    public static Finding NodeFailed(RestorePlan plan, string host, DrException error) =>
        new(
            Severity.Critical,
            Codes.Kubeadm.NodeFailed,
            host,
            error.Message,
            $"{error.Hint}; then run `dr-restore resume {plan.Run}`"
        );

    public Task<ApiClient> ConnectAsync(HostEntry controlPlane, CancellationToken cancellationToken) =>
        AdministratorLogin.ConnectAsync(
            Material.Files.Address with
            {
                Host = controlPlane.Address,
            },
            // A new one each time, because the last application may take longer than a certificate lasts.
            Material.Files.ApiCredentials(s_certificateLifetime, Clock, Random),
            Clock,
            cancellationToken
        );

    /// <summary>Connects to an API server that was ready.</summary>
    public Task<ApiClient> ConnectAsync(StepContext context, CancellationToken cancellationToken) =>
        ConnectAsync(
            Inventory.Host(context.Facts<ReadyApiServers>(KubeadmSteps.ApiServers).Hosts[0]),
            cancellationToken
        );

    private static void RequireSameTopology(KubeadmCluster cluster, KubeadmInventory inventory)
    {
        if (cluster.DataDirectory is null != inventory.ExternalEtcd)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"the cluster has {(inventory.ExternalEtcd ? "a stacked" : "an external")} etcd, and kubeadm.externalEtcd in the inventory says otherwise",
                "write the inventory with `dr-restore inventory`; --etcd names the machines of an external etcd"
            );
        }
    }

    private static async Task<KubeadmMaterial> ReadRunningAsync(
        Inventory inventory,
        IReadOnlyList<string> replaced,
        RestoreSetup setup,
        CancellationToken cancellationToken
    )
    {
        var hosts = HostSet.Of(inventory, setup.Clock);
        var etcd = inventory.RequiredEtcd;
        IReadOnlyList<IHost> others =
        [
            .. etcd.Members.Except(replaced.Select(etcd.Required)).Select(member => hosts[member.Host]),
        ];
        return others.Count > 0
            ? (await new KubeadmReader(setup.Clock, setup.Random).ReadAsync(others, cancellationToken)).Material
            : throw new DrException(
                ErrorCode.Usage,
                "cannot replace all control planes: a new one gets its data from the others",
                "restore a point instead: `dr-restore run latest --inventory FILE`"
            );
    }
}
