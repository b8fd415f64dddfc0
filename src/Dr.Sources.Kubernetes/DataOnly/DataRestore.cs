using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Rollbacks;

namespace Dr.Sources.Kubernetes.DataOnly;

/// <summary>The objects part of <c>restore --data-only</c>.</summary>
internal sealed class DataRestore(RestoreSetup setup) : IRestorePart
{
    public string Name => RestoreParts.Objects;

    public Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    ) => new ObjectsPreflight(Target(inventory)).RunAsync(null, cancellationToken);

    public async Task<RestorePlan> PlanAsync(
        RestorePlan plan,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        using var client = await Target(plan.Inventory).ConnectAsync(cancellationToken);
        return await new DataPlanner(client, source).PlanAsync(plan, cancellationToken);
    }

    public IEnumerable<Decision> Decide(RestorePlan plan) => [RollbackDecisions.Undo(plan)];

    public IEnumerable<RestoreItem> Items(RestorePlan plan, RestoreSource source)
    {
        var request = plan.Inventory.Rollback!;
        var secrets = plan.Inventory.RequiredObjects.DataKeys!.Keys.Select(name => new ObjectName(
            ApiTypes.Secrets,
            request.Namespace,
            name
        ));
        return
        [
            new(Name, "workloads"),
            .. secrets.Select(secret => new RestoreItem(Name, SecretChoice.RowOf(secret))),
            .. request.WithFiles ? WithoutPartner(request.Data!, plan.Claims!) : [],
            .. RollbackChanges.Of(plan).Doubts,
        ];
    }

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source)
    {
        var target = Target(plan.Inventory);
        return
        [
            new PresentWorkloadsAction(target),
            new SaveAction(target, source, setup),
            new StopAction(target),
            new DataSecretsAction(target, source),
            new StartAction(target, source),
            new WaitAction(target, setup.Clock),
            new DataCheckAction(target, source),
        ];
    }

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries) =>
        report with
        {
            Objects = entries.FactsOf<ObjectsObservation>(ObjectsSteps.Verify)! with
            {
                Workloads = entries.FactsOf<WorkloadsObservation>(ObjectsSteps.Wait),
            },
        };

    public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) =>
        [
            .. plan.Items.Where(item => item.Part == Name).Select(item => new RestoreItem(Name, item.Name)),
            .. ObjectItems.Failed(report),
        ];

    public PartEffect EffectOf(RestorePlan plan, RestoreReport report, IReadOnlyList<JournalEntry> entries) =>
        ObjectsEffect.Of(plan, report, entries);

    private IEnumerable<RestoreItem> WithoutPartner(DataRequest data, IReadOnlyList<PlannedClaim> live)
    {
        foreach (var claim in data.Claims.Except(live.Select(claim => claim.Name)))
        {
            yield return RowOf(claim)
                .AtBest(
                    ItemState.NotRestored,
                    $"the target has no claim of this name; create it, and repeat this restore"
                );
        }

        foreach (var claim in live.Select(claim => claim.Name).Except(data.Claims))
        {
            yield return data.LeftOut.Contains(claim)
                ? RowOf(claim) with
                {
                    IsKept = true,
                    Reason = "backups leave it out, so it keeps its files",
                }
                : RowOf(claim)
                    .AtBest(ItemState.NotChecked, "the restored state has no files for it, so it keeps its own");
        }

        RestoreItem RowOf(string claim) => new(Name, $"{ApiTypes.Claims.Kind}/{claim}");
    }

    private TargetCluster Target(Inventory inventory) => new(inventory.RequiredObjects, setup.Clock);
}
