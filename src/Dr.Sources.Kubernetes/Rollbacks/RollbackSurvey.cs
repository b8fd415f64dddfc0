using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Workloads;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Compares an application with the state to restore, and finds out whether its rollback can finish. Changes nothing.</summary>
internal sealed class RollbackSurvey(ApiClient client, TypeMatch types, ApplicationStates states, RestorePlan plan)
{
    private readonly Rollback _request = plan.Inventory.Rollback!;
    private readonly Obstacles _obstacles = new(plan.Inventory.Rollback!);

    /// <summary>After <see cref="RunAsync"/>: a notice for each deployer, with what to revert before it is resumed.</summary>
    public IReadOnlyList<Finding> Deployers { get; private set; } = [];

    /// <exception cref="DrException">It could not finish.</exception>
    public async Task<RollbackChanges> RunAsync(RestoreSource source, CancellationToken cancellationToken)
    {
        var live = states.Live.Values.ToList();
        var owners = live.Where(item =>
                item.Name.Namespace is not null
                && RestoreStages.Of(item.Name.Type) is RestoreStage.Workloads or RestoreStage.CustomResources
            )
            .Select(item => Workload.NameOf(item.Name))
            .ToList();
        var pods = await ApplicationPods.ReadAsync(client, _request, owners, cancellationToken);
        var deployers = await new DeployerCheck(client, types, _obstacles).RunAsync(states, cancellationToken);
        await CheckAsync(pods, cancellationToken);

        var trial = new WriteTrial(client, types, states, _obstacles);
        await trial.TryWritesAsync(cancellationToken);
        var kept = await FindKeptAsync(source, cancellationToken);
        var removed = states.Later.ExceptBy(kept.Select(row => row.Name), item => item.Key).ToList();
        var deleted = removed.Concat(trial.Recreated).Select(item => item.Uid).ToHashSet();
        var running = pods.ImagesAt(client.Clock.GetUtcNow());
        var images = states
            .Wanted.Values.SelectMany(item => PodSpecs.In(item.Content))
            .SelectMany(pod => ImageChanges.ImagesIn(pod.Spec))
            .ToHashSet();
        var changes = new RollbackChanges
        {
            Stopped = [.. live.Where(item => StopMark.AppliesTo(item.Name.Type)).Select(LiveObject.Of)],
            Removed = removed.ConvertAll(LiveObject.Of),
            Recreated = trial.Recreated.ConvertAll(LiveObject.Of),
            Dependents =
            [
                .. states
                    .Listed.Where(item => item.Owners.Any(owner => deleted.Contains(owner.Uid)))
                    .Select(LiveObject.Of),
            ],
            PodOwners = owners,
            Running = running,
            RunningAgain = running.FindAll(run => images.Contains(run.Image)),
            Left = [.. trial.Left, .. kept],
            Doubts =
            [
                .. PendingReleases(),
                .. OperatorPods(pods),
                .. Hibernated(),
                .. _request.Data is null ? AggregatedApis(source) : [],
            ],
        };
        await trial.TryStopsAsync(changes, plan.Run, cancellationToken);
        _obstacles.ThrowIfAny();
        Deployers = await NoticesOfAsync(
            new(states, deployers, [.. trial.Changed, .. removed.Select(item => item.Key)]),
            cancellationToken
        );
        return changes;
    }

    // A listed object has only the names of its managers.
    private async Task<List<Finding>> NoticesOfAsync(DeployerNotices notices, CancellationToken cancellationToken)
    {
        var served = new Dictionary<string, JsonObject?>();
        foreach (var workload in notices.Unknown)
        {
            served[workload.Key] = await client.FindAsync(workload.Name, cancellationToken);
        }

        return [.. notices.List(isUndo: _request.Undoes is not null, served)];
    }

    private static RestoreItem Doubt(string name, string reason) =>
        new RestoreItem(RestoreParts.Objects, name).AtBest(ItemState.NotChecked, reason);

    private static IEnumerable<RestoreItem> OperatorPods(ApplicationPods pods) =>
        pods
            .Own.Select(pod => ControllerCheck.OperatorOf(pod.Controllers))
            .OfType<OwnerReference>()
            .Distinct()
            .Select(owner =>
                Doubt($"pods of {owner.Kind} {owner.Name}", "they start only when their operator runs again")
            );

    // The undo of a rollback returns to such a state.
    private IEnumerable<RestoreItem> Hibernated() =>
        from cluster in states.Wanted.Values.Where(Hibernation.IsOn)
        select Doubt(
            $"pods of Cluster {cluster.Name.Name}",
            $"it is hibernated in this state; run {Hibernation.Command(cluster.Name.Namespace, cluster.Name.Name, "off")}"
        );

    private IEnumerable<RestoreItem> AggregatedApis(RestoreSource source)
    {
        const string Reason =
            "etcd does not hold the objects of this aggregated API, so they are not set back; `dr-restore restore WHAT --overwrite` takes them from the export";
        return states
            .AggregatedApis.Union(RecordedObjects.OutsideEtcd(source))
            .Select(api =>
                states.AggregatedApis.Contains(api)
                    ? Doubt(api, Reason)
                    : RestoreItem.Kept(RestoreParts.Objects, api, Reason)
            );
    }

    private IEnumerable<RestoreItem> PendingReleases() =>
        from record in ApplicationStates.NewestRecords(states.Wanted.Values).Select(HelmRecord.Of)
        where record.Status.StartsWith("pending-", StringComparison.Ordinal)
        select Doubt(
            $"release {record.Release}",
            $"it was {record.Status} in this state, so Helm refuses the next upgrade; choose an earlier moment, or run `helm rollback`"
        );

    private async Task<List<RestoreItem>> FindKeptAsync(RestoreSource source, CancellationToken cancellationToken)
    {
        var later = new RemovalRules(client, types, states, plan);
        var storedAt = _request.Undoes is null ? source.Origin.At ?? source.CapturedAt : null;
        var rows = new List<RestoreItem?>();
        foreach (var item in states.Later)
        {
            rows.Add(await later.KeepAsync(item, storedAt, cancellationToken));
        }

        return [.. rows.OfType<RestoreItem>()];
    }

    private async Task CheckAsync(ApplicationPods pods, CancellationToken cancellationToken)
    {
        // Its pods are all that keeps the disk of such a claim.
        foreach (var claim in states.Later.Where(item => item.Name.Type == ApiTypes.Claims))
        {
            await Terminations.RefuseAsync(client, claim.Name, claim.Content, cancellationToken);
        }

        foreach (var item in states.Live.Values)
        {
            StopAction.RefuseOtherRun(plan, item.Name, item.Content);
        }

        new ControllerCheck(_request, _obstacles).Run(states, pods);
        await OwnWebhooks.CheckAsync(client, types, states, _obstacles, cancellationToken);
        await CheckNodesAsync(pods, cancellationToken);
        if (_request.WithFiles)
        {
            CheckSharedClaims(pods);
        }
    }

    private void CheckSharedClaims(ApplicationPods pods)
    {
        var claims = states
            .Live.Values.Where(item => item.Name.Type == ApiTypes.Claims)
            .Select(item => $"{item.Name.Namespace}/{item.Name.Name}")
            .ToHashSet();
        var workloads = states.Listed.Where(item =>
            StopMark.AppliesTo(item.Name.Type) && !states.Live.ContainsKey(item.Key)
        );
        foreach (var other in workloads.Concat(pods.Others).Where(item => ClaimUse.Any(item.Content, claims)))
        {
            _obstacles.Add(
                $"{other.Key} does not belong to it, and uses one of its claims",
                $"roll back namespace/{other.Name.Namespace}, or add --no-files"
            );
        }
    }

    private async Task CheckNodesAsync(ApplicationPods pods, CancellationToken cancellationToken)
    {
        foreach (
            var onNode in pods
                .Own.GroupBy(pod => pod.Pod.Content.TextAt("spec", "nodeName"))
                .Where(node => node.Key is not null)
        )
        {
            var node = await client.FindAsync(new ObjectName(ApiTypes.Nodes, null, onNode.Key!), cancellationToken);
            if (node.Condition("Ready").TextAt("status") == "Unknown")
            {
                _obstacles.Add(
                    $"{onNode.First().Pod.Key} cannot be stopped, because its node {onNode.Key} does not respond",
                    "start that node; if it is switched off, delete its pods with `kubectl delete pod --force`"
                );
            }
        }
    }
}
