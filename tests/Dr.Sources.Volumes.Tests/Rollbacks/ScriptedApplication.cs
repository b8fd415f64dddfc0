using System.Text.Json.Nodes;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Sources.Volumes.Tests.Rollbacks;

/// <summary>Stands for the objects of a rollback: it names the claims, and lets a test act at each barrier.</summary>
internal sealed class ScriptedApplication : ISourceModule, IRestorePart
{
    public string Name => "application";

    public IReadOnlyList<PartDefinition> Definitions => [new(Name) { Order = 1, IsStored = false }];

    public VolumeFixture Lab { get; set; } = null!;

    public string[] Claims { get; set; } = ["data"];

    public string[] LaterClaims { get; set; } = [];

    /// <summary>Null for that of the claims.</summary>
    public string? Namespace { get; set; }

    public ClaimBinding Binding { get; set; }

    public RunId? Undoes { get; set; }

    /// <summary>Of the last plan.</summary>
    public RunId Run { get; private set; }

    public StoredClaims? Stored { get; private set; }

    public Func<Task> Stop { get; set; } = () => Task.CompletedTask;

    public Func<Task> Start { get; set; } = () => Task.CompletedTask;

    public Inventory ReadInventory(YamlSection root, Inventory inventory)
    {
        inventory = inventory with { Rollback = new(Namespace ?? Lab.Space) { Undoes = Undoes } };
        inventory.SetSection(Name, new JsonObject());
        return inventory;
    }

    public IReadOnlyList<IRestorePart> Parts(RestoreSetup setup) => [this];

    public IEnumerable<ReportLines> Describe(RestoreReport report) => [];

    public Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    ) => Task.FromResult(new PreflightReport([]));

    public async Task<RestorePlan> PlanAsync(
        RestorePlan plan,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        Run = plan.Run;
        var stop = new RestoreStep("application/stop", "stop", [], "")
            .AfterBarriers(PlanBarrier.Staged)
            .BeforeBarriers(PlanBarrier.ServicesStopped);
        var start = new RestoreStep("application/start", "start", [stop.Id], "")
            .AfterBarriers(PlanBarrier.PresentStored, PlanBarrier.StateRestored)
            .BeforeBarriers(PlanBarrier.Finished);
        return plan.With([], [stop, start]) with
        {
            Claims = await Task.WhenAll(Claims.Select(PlanClaimAsync)),
            LaterClaims = [.. LaterClaims.Select(claim => new LaterClaim($"{Lab.Space}/{claim}"))],
        };
    }

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source) =>
        [new Step("application/stop", Stop), new Step("application/start", Start)];

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries)
    {
        Stored = entries.FactsOf<StoredClaims>(StoredClaims.Step);
        return report;
    }

    public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) => [new(Name, Name)];

    private async Task<PlannedClaim> PlanClaimAsync(string claim)
    {
        var volume = await Lab.KubectlAsync($"get pv {Lab.Space}-{claim} -o json --ignore-not-found");
        return new($"{Lab.Space}/{claim}", $"{Lab.Space}/{claim}", Binding, $"{Lab.Space}-{claim}")
        {
            Content = volume.Length == 0 ? null : JsonNode.Parse(volume)!.AsObject(),
        };
    }

    private sealed class Step(string name, Func<Task> work) : IStepAction
    {
        public string Name => name;

        public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
        {
            await work();
            return StepOutcome.Of("done");
        }
    }
}
