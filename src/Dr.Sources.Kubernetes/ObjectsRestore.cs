using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Rollbacks;

namespace Dr.Sources.Kubernetes;

/// <summary>Restores cluster objects from a point, or from its archive file, into one running cluster.</summary>
internal sealed class ObjectsRestore(RestoreSetup setup) : IRestorePart
{
    public string Name => RestoreParts.Objects;

    public async Task<RestoreSource> OpenAsync(
        Inventory inventory,
        RestoreSource source,
        CancellationToken cancellationToken
    ) =>
        source is RestoreSource.FromPoint point && inventory.RequiredObjects.Resolved is null
            ? await ReplayedObjects.CaptureAsync(
                point,
                inventory.RequiredObjects is { WithSecrets: true } or { Kind.ChangesOnlySelection: true },
                setup.Progress,
                setup.Clock,
                cancellationToken
            )
            : source;

    public Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    )
    {
        var facts = source is null ? null : RecordedObjects.Facts(source, inventory.RequiredObjects);
        return new ObjectsPreflight(Target(inventory)).RunAsync(facts, cancellationToken);
    }

    public async Task<RestorePlan> PlanAsync(
        RestorePlan plan,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        var facts = RecordedObjects.Facts(source, plan.Inventory.RequiredObjects);
        if (plan.Inventory.RequiredObjects is { WithSecrets: true, Kind.RequiresSecrets: true })
        {
            SnapshotSecrets.Require(source);
        }

        using var client = await Target(plan.Inventory).ConnectAsync(cancellationToken);
        var target = new ObjectsTargetFacts(ClusterErrorMap.Name(client.Server), client.Capabilities.Text);
        if (plan.Inventory.Rollback is not null)
        {
            return await new RollbackPlanner(client, source, setup).PlanAsync(plan, target, cancellationToken);
        }

        return
            plan.Inventory.RequiredObjects
                is { Select: [], Namespaces: [], NamespaceMapping: null, Volumes: not VolumeMode.Fill }
            ? ObjectsPlanner.Add(plan, facts, target)
            : await new SelectionSurvey(source, client, setup).PlanAsync(plan, facts, target, cancellationToken);
    }

    public IEnumerable<Decision> Decide(RestorePlan plan) =>
        plan.Inventory.Rollback is null ? [] : RollbackDecisions.Of(plan);

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source)
    {
        var target = Target(plan.Inventory);
        var replaced = new ReplacedObjects(new(setup, plan.Run, source, Name));
        return
        [
            new PreflightAction(target),
            new KeepVolumesAction(target),
            new StageAction(target, source),
            new RehearseAction(target),
            new SecretsAction(target, replaced, source),
            new TypesAction(target, replaced, setup.Clock),
            new HoldAction(target, replaced),
            new LoadAction(target, replaced, source),
            new VerifyAction(target, source),
            new ReleaseAction(target),
            new WorkloadsAction(target),
            new WaitAction(target, setup.Clock),
            new SaveAction(target, source, setup),
            new StopAction(target),
            new RemoveAction(target, replaced),
            new LeftoversAction(target, source),
            new ImagesAction(target),
        ];
    }

    public IEnumerable<RestoreItem> Items(RestorePlan plan, RestoreSource source) =>
        plan.Inventory.Rollback is null
            ? ObjectItems.Plan(plan, source)
            : RollbackDecisions.Items(plan, ObjectItems.Plan(plan, source));

    public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) => ObjectItems.Rows(plan, report);

    public PartEffect EffectOf(RestorePlan plan, RestoreReport report, IReadOnlyList<JournalEntry> entries) =>
        ObjectsEffect.Of(plan, report, entries);

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries)
    {
        var seen = entries.FactsOf<ObjectsObservation>(ObjectsSteps.Verify);
        seen = seen is null
            ? null
            : seen with
            {
                Secrets = entries.FactsOf<RestoredSecrets>(ObjectsSteps.Secrets)?.Secrets,
                Deleted = entries.FactsOf<RemovedObjects>(RollbackSteps.Remove)?.Names,
                Workloads = entries.FactsOf<WorkloadsObservation>(ObjectsSteps.Wait),
            };
        var isReleased = plan.Inventory.RequiredObjects.Release;
        return report with { Objects = isReleased && seen is not null ? seen with { Held = 0 } : seen };
    }

    private TargetCluster Target(Inventory inventory) => new(inventory.RequiredObjects, setup.Clock);
}
