using Dr.Infrastructure.NodeAccess;
using Dr.LiveCluster.Rebuild;
using Dr.LiveCluster.Verification;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>The kubeadm part of a restore. The etcd part restores the data and starts the members; this part builds the cluster around them.</summary>
internal sealed class KubeadmRestore(RestoreSetup setup) : IRestorePart
{
    private KubeadmSession? _session;

    public string Name => RestoreParts.Kubeadm;

    private KubeadmSession Session =>
        _session ?? throw new InvalidOperationException("the kubeadm material was not opened");

    private RebuiltCluster Cluster => new(Session);

    public async Task<Inventory> AuthorizeAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    )
    {
        _session = source is null ? null : await KubeadmSession.OpenAsync(inventory, source, setup, cancellationToken);
        return inventory with
        {
            Etcd = inventory.RequiredEtcd with
            {
                Credentials = _session?.EtcdCredentials,
                Runtime = inventory.RequiredKubeadm.ExternalEtcd ? null : new StaticPodRuntime(),
                IssuesCertificates = _session?.Material.Nodes.EtcdAuthorityKey is not null,
            },
        };
    }

    public async Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    )
    {
        var replaced = (source as RestoreSource.FromMembers)?.Replaced;
        var nodes = KubeadmSteps.NodesOf(inventory).Where(host => replaced?.Contains(host.Name) != false);
        var preflight = new KubeadmPreflight(HostSet.Of(inventory, setup.Clock), inventory, _session)
        {
            Setup = setup,
            RestoresSnapshot = replaced is null,
        };
        return new PreflightReport((await preflight.RunAsync([.. nodes], cancellationToken)).Findings);
    }

    public Task<RestorePlan> PlanAsync(RestorePlan plan, RestoreSource source, CancellationToken cancellationToken) =>
        Task.FromResult(plan.With([.. Decisions(plan)], KubeadmSteps.For(plan)));

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source) =>
        [
            new KubeadmPreflightAction(Session, setup),
            new ToolsAction(
                Session,
                source is RestoreSource.FromPoint point
                    ? EtcdSourceFacts.Of(point.Point.Manifest).ServerVersion ?? ""
                    : ""
            ),
            new IsolateAction(Session),
            new StopControlPlaneAction(Session),
            new EtcdCertificatesAction(Session),
            new PrepareAction(Session),
            new ControlPlaneAction(Session),
            new ApiServersAction(Session),
            new SuspendWebhooksAction(KubeadmSteps.SuspendWebhooks, Cluster),
            new ReconfigureAction(Session),
            new JoinNodeAction(Session),
            new RemoveNodesAction(KubeadmSteps.RemoveNodes, Cluster),
            new VerifyClusterAction(KubeadmSteps.Verify, Cluster),
            new RestoreWebhooksAction(KubeadmSteps.RestoreWebhooks, Cluster),
        ];

    public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) => report.Kubeadm?.ToRows(Name) ?? [];

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries) =>
        report with
        {
            Kubeadm = entries.FactsOf<ClusterObservation>(KubeadmSteps.Verify),
        };

    private IEnumerable<Decision> Decisions(RestorePlan plan)
    {
        var cluster = Session.Material.Cluster;
        var nodes = KubeadmSteps.NodesOf(plan);
        yield return new Decision(
            "kubeadm",
            $"Kubernetes {cluster.KubernetesVersion} on {string.Join(", ", nodes.Select(host => host.Name))}",
            "stock kubeadm writes the certificates and manifests, with the flags of the captured control plane"
        ).Briefly();
        yield return new(
            "control-plane endpoint",
            $"{Session.Endpoint}",
            Session.Configuration.ChangesEndpoint
                ? $"it was {cluster.Endpoint}; the cluster's ConfigMaps are updated, and existing kubeconfigs need the new address"
                : "it must lead to the control planes of this inventory"
        );
        var gone = RemoveNodesAction.Candidates(Cluster, plan, cluster.Nodes);
        if (gone.Count > 0)
        {
            yield return new(
                "nodes removed",
                string.Join(", ", gone.Select(node => node.Name)),
                "they are not in the inventory; a worker whose kubelet still runs stays"
            );
        }

        foreach (var pod in cluster.StaticPods)
        {
            yield return Session.Settings.StaticPods.Contains(pod)
                ? new(
                    $"static pod {pod}",
                    "restored as captured",
                    "addresses and interface names in it are not changed"
                )
                : new($"static pod {pod}", "NOT restored", "kubeadm.staticPods in the inventory does not name it");
        }
    }
}
