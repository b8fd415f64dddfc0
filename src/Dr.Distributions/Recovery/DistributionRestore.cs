using Dr.Distributions.Capture;
using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Errors;
using Dr.LiveCluster.Rebuild;
using Dr.LiveCluster.Verification;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Distributions.Recovery;

/// <summary>Rebuilds an RKE2 or k3s cluster around the distribution's own reset, which takes the place of the etcd part.</summary>
internal sealed class DistributionRestore(RestoreSetup setup) : IRestorePart
{
    private DistributionMaterial? _material;

    public string Name => RestoreParts.Distribution;

    public async Task<Inventory> AuthorizeAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    )
    {
        var point =
            source as RestoreSource.FromPoint
            ?? throw new DrException(
                ErrorCode.Usage,
                "the machines of an RKE2 or k3s cluster are checked and restored only against a point",
                "name one, such as `latest-proven`"
            );
        _material = await DistributionMaterial.OpenAsync(point, cancellationToken);
        var cluster = _material.Cluster;
        var other = DistributionProof.FindOtherDatastore(
            cluster,
            EtcdSourceFacts.Of(point.Point.Manifest).IsFromSqlite
        );
        var refusal =
            cluster.FindUnsupported()
            ?? FindMismatch(cluster, inventory)
            ?? (other is null ? null : new(ErrorCode.Failed, other.Message, "restore an older point"));
        return refusal is null ? inventory : throw refusal;
    }

    public async Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    ) =>
        (
            await new PreflightAction(SessionOf(inventory), (RestoreSource.FromPoint)source!, setup).RunAsync(
                cancellationToken
            )
        ).Report;

    public Task<RestorePlan> PlanAsync(RestorePlan plan, RestoreSource source, CancellationToken cancellationToken) =>
        Task.FromResult(plan.With([.. Decisions(plan, SessionOf(plan.Inventory))], DistributionSteps.For(plan)));

    public IEnumerable<RestoreItem> Items(RestorePlan plan, RestoreSource source) =>
        [new(RestoreParts.Etcd, RestoreParts.Etcd) { Moment = source.CapturedAt }, new(Name, Name)];

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source)
    {
        var session = SessionOf(plan.Inventory);
        var point = (RestoreSource.FromPoint)source;
        return
        [
            new PreflightAction(session, point, setup.For(plan)),
            new StageAction(session, point),
            new PrepareAction(session),
            new StartAction(session),
            new CompareAction(session, point),
            new SuspendWebhooksAction(DistributionSteps.SuspendWebhooks, session),
            new NodesAction(session),
            new RemoveNodesAction(DistributionSteps.RemoveNodes, session),
            new MembersAction(session),
            new VerifyClusterAction(DistributionSteps.Verify, session),
            new RestoreWebhooksAction(DistributionSteps.RestoreWebhooks, session),
            new UnstageAction(session),
        ];
    }

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries) =>
        (
            entries.FactsOf<ComparedObjects>(DistributionSteps.Compare),
            entries.FactsOf<ReadyCount>(DistributionSteps.Members),
            entries.FactsOf<ClusterObservation>(DistributionSteps.Verify)
        )
            is ({ } objects, { } members, { } cluster)
            ? report with
            {
                Distribution = new(objects.Count(), members, cluster) { IsIdentified = objects.IsMarked },
            }
            : report;

    public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) =>
        report.Distribution is (var objects, var members, var cluster) seen
            ?
            [
                new RestoreItem(RestoreParts.Etcd, RestoreParts.Etcd)
                    .Require(objects.Ready == objects.Total, $"the cluster has {objects} lasting objects of the point")
                    .Require(members.Ready == members.Total, $"{members} members vote")
                    .AtBest(
                        seen.IsIdentified ? ItemState.Reached : ItemState.NotChecked,
                        "the cluster encrypts Leases, so Dr could not mark the datastore, and cannot determine which one the reset was given"
                    ),
                .. cluster.ToRows(Name),
            ]
            : [];

    private RebuildSession SessionOf(Inventory inventory) =>
        new(_material ?? throw new InvalidOperationException("the material was not opened"), inventory, setup.Clock);

    private static DrException? FindMismatch(DistributionCluster cluster, Inventory inventory)
    {
        var servers = inventory.Hosts.Where(host => NodeRoles.IsServer(host.Roles)).ToList();
        var hasEtcd = servers.Exists(host => host.Roles.Contains(RoleNames.Etcd));
        var why =
            inventory.RequiredDistribution.Name != cluster.Name ? $"the point is of a {cluster.Name} cluster"
            : cluster.Datastore == Datastore.Sqlite && (hasEtcd || servers.Count > 1)
                ? "a cluster on SQLite has one server, with the role master only"
            : cluster.Datastore == Datastore.Etcd && !hasEtcd ? "no server has the role etcd"
            : inventory.RequiredDistribution.Replaces.Values.FirstOrDefault(node => cluster.Node(node) is null)
                is { } unknown
                ? $"the point has no node {unknown} to replace"
            : null;
        return why is null
            ? null
            : new(
                ErrorCode.Usage,
                $"the inventory does not fit the point: {why}",
                "correct it, or write a new one with `dr-restore inventory`"
            );
    }

    private static IEnumerable<Decision> Decisions(RestorePlan plan, RebuildSession session)
    {
        var cluster = session.Cluster;
        var first = session.FirstServer;
        yield return new(
            cluster.Name,
            $"{cluster.Version} on {string.Join(", ", session.Nodes.Select(host => host.Name))}",
            "Dr prepares the machines and stops; you run the commands that it prints, and `resume` verifies the cluster"
        );
        yield return new(
            "first server",
            first.Name,
            $"it gets the {(cluster.Datastore == Datastore.Sqlite ? "SQLite database" : "etcd snapshot")} with the added Lease kube-system/{RestoreMark.Name.Name}, and the other nodes join {first.Address}"
        );
        if (RemoveNodesAction.Candidates(session, plan, cluster.Nodes) is [_, ..] gone)
        {
            yield return new(
                "nodes removed",
                string.Join(", ", gone.Select(node => node.Name)),
                "they are not in the inventory; an agent that still runs stays"
            );
        }

        if (plan.Kind.IsIsolated)
        {
            yield return new(
                "isolation",
                "NOT enforced",
                "Dr checks only that the machines cannot reach the real nodes; the copy acts with the real cluster's identity towards Rancher, S3 and storage"
            );
        }
    }
}
