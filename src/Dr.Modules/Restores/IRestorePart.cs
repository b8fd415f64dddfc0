using Dr.Errors;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Modules.Restores;

/// <summary>
/// One part of a whole restore. A part adds itself to a plan and to a report, and knows of no other part; what two
/// parts share is the run, its journal and its report.
/// </summary>
public interface IRestorePart
{
    /// <summary>As in its <see cref="PartDefinition"/>.</summary>
    string Name { get; }

    /// <summary>Completes the inventory for all parts, for example with credentials. Called first, before planning and before each execution.</summary>
    Task<Inventory> AuthorizeAsync(Inventory inventory, RestoreSource? source, CancellationToken cancellationToken) =>
        Task.FromResult(inventory);

    /// <summary>The source that <see cref="PlanAsync"/> and <see cref="Actions"/> get. It may be a temporary point.</summary>
    Task<RestoreSource> OpenAsync(Inventory inventory, RestoreSource source, CancellationToken cancellationToken) =>
        Task.FromResult(source);

    /// <summary>Measures this part's targets and grades them against the source, if one is given. Changes nothing.</summary>
    Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    );

    /// <summary>Adds the fields that every plan has in its JSON, even if this part is not restored. Pure.</summary>
    RestorePlan AddDefaults(RestorePlan plan) => plan;

    /// <summary>The same for a preflight report.</summary>
    PreflightReport AddDefaults(PreflightReport report) => report;

    /// <summary>The plan with this part in it. Changes nothing.</summary>
    /// <exception cref="DrException">The restore cannot work.</exception>
    Task<RestorePlan> PlanAsync(RestorePlan plan, RestoreSource source, CancellationToken cancellationToken);

    /// <summary>The decisions that depend on other parts. Called when all parts are in the plan. Pure.</summary>
    IEnumerable<Decision> Decide(RestorePlan plan) => [];

    /// <summary>What the request means for this part, including what the source lacks. Data has the moment of its capture. Pure.</summary>
    IEnumerable<RestoreItem> Items(RestorePlan plan, RestoreSource source) => [new(Name, Name)];

    /// <summary>The actions for the steps that this part added to the plan.</summary>
    IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source);

    /// <summary>The report with what this part observed in it.</summary>
    RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries);

    /// <summary>The state of its items according to those observations. An item without a row counts as not restored. Pure.</summary>
    IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report);

    /// <summary>What it has done to the target. The report has the rows of all parts. Pure.</summary>
    PartEffect EffectOf(RestorePlan plan, RestoreReport report, IReadOnlyList<JournalEntry> entries) =>
        new(HasWritten: true);
}
