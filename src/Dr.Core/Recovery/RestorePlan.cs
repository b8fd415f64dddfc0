using System.Text.Json.Serialization;
using Dr.Findings;
using Dr.Json;

namespace Dr.Recovery;

/// <summary>
/// Everything a restore will do and why, computed before anything is touched. Printable, and all that a resume needs. Each part that is restored
/// adds its steps and a section. Steps of different parts meet at a <see cref="PlanBarrier"/>.
/// </summary>
public sealed record RestorePlan : Sectioned
{
    public const string FormatName = "dr-restore-plan";

    public string Format { get; init; } = FormatName;

    public string Version { get; init; } = "1.0";

    public required RunId Run { get; init; }

    public required DateTimeOffset PlannedAt { get; init; }

    public required RestoreOrigin Origin { get; init; }

    public required Inventory Inventory { get; init; }

    /// <summary>The name of the machine that started the run; null if not recorded. A container has a new name on each start.</summary>
    public string? Machine { get; init; }

    /// <summary>The restore of all applications that it is a part of; null for a run by itself.</summary>
    public RunId? Batch { get; init; }

    /// <summary>Preflight findings that the operator has accepted.</summary>
    public IReadOnlyList<string> Accepted { get; init; } = [];

    [JsonIgnore]
    public RestoreKind Kind { get; init; } = RestoreKind.Rebuild;

    /// <summary>The request, resolved into items. Empty in a plan of an earlier release.</summary>
    public IReadOnlyList<RestoreItem> Items { get; init; } = [];

    /// <summary>Shown with the plan, and again with the report.</summary>
    public IReadOnlyList<Finding> Notices { get; init; } = [];

    /// <summary>The names of the hosts that the run changes; null if that may be any of the inventory.</summary>
    public IReadOnlyList<string>? ChangedHosts { get; init; }

    public required IReadOnlyList<Decision> Decisions { get; init; }

    public required IReadOnlyList<RestoreStep> Steps { get; init; }

    /// <summary>How long the run will take; null if a step has no estimate.</summary>
    public double? EstimatedSeconds => CriticalPath.Total(Steps);

    /// <summary>A lower bound, from the steps that have an estimate.</summary>
    [JsonIgnore]
    public double LeastSeconds => CriticalPath.Least(Steps);

    /// <summary>The parts that this run restores.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> Parts =>
        [
            .. Steps
                .Where(step => step.Action is not (HostSteps.Claim or HostSteps.Release or RehearsalSteps.Preflight))
                .Select(step => step.Part)
                .Distinct(),
        ];

    // The stored form of the kind, which is all that a resume needs of it.
    [JsonInclude]
    private bool InPlace
    {
        get => Kind.StopsOldCluster;
        init => Kind = RestoreKind.Of(value, IsRehearsal);
    }

    [JsonInclude]
    private bool IsRehearsal
    {
        get => Kind.IsIsolated;
        init => Kind = RestoreKind.Of(InPlace, value);
    }

    /// <summary>The end of a hint: how to repeat a step after its cause is fixed.</summary>
    /// <param name="effect">What a resume does, such as <c>verifies again</c>.</param>
    public string HowToRepeat(string effect) =>
        Kind.IsSandboxed ? "prove the point again" : $"`dr-restore resume {Run}` {effect}";

    /// <summary>A plan of no part yet; each part adds itself.</summary>
    public static RestorePlan Begin(RunId run, RestoreOrigin origin, Inventory inventory, DateTimeOffset now) =>
        new()
        {
            Run = run,
            PlannedAt = now,
            Origin = origin,
            Inventory = inventory,
            Decisions = [],
            Steps = [],
        };

    /// <summary>This plan with one more part's decisions and steps.</summary>
    public RestorePlan With(IReadOnlyList<Decision> decisions, IReadOnlyList<RestoreStep> steps) =>
        this with
        {
            Decisions = [.. Decisions, .. decisions],
            Steps = [.. Steps, .. steps],
        };
}
