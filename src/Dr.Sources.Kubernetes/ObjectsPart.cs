using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.DataOnly;

namespace Dr.Sources.Kubernetes;

/// <summary>Passes each call to the kind of restore that the inventory asks for.</summary>
internal sealed class ObjectsPart(RestoreSetup setup) : IRestorePart
{
    public string Name => RestoreParts.Objects;

    public Task<RestoreSource> OpenAsync(
        Inventory inventory,
        RestoreSource source,
        CancellationToken cancellationToken
    ) => For(inventory).OpenAsync(inventory, source, cancellationToken);

    public Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    ) => For(inventory).PreflightAsync(inventory, source, cancellationToken);

    public Task<RestorePlan> PlanAsync(RestorePlan plan, RestoreSource source, CancellationToken cancellationToken) =>
        For(plan.Inventory).PlanAsync(plan, source, cancellationToken);

    public IEnumerable<Decision> Decide(RestorePlan plan) => For(plan.Inventory).Decide(plan);

    public IEnumerable<RestoreItem> Items(RestorePlan plan, RestoreSource source) =>
        For(plan.Inventory).Items(plan, source);

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source) =>
        For(plan.Inventory).Actions(plan, source);

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries) =>
        For(plan.Inventory).Observe(report, plan, entries);

    public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) =>
        For(plan.Inventory).Rows(plan, report);

    public PartEffect EffectOf(RestorePlan plan, RestoreReport report, IReadOnlyList<JournalEntry> entries) =>
        For(plan.Inventory).EffectOf(plan, report, entries);

    private IRestorePart For(Inventory inventory) =>
        inventory.Rollback?.Data is null ? new ObjectsRestore(setup) : new DataRestore(setup);
}
