using Dr.Findings;
using Dr.Manifests;
using Dr.Recovery;

namespace Dr.Modules.Restores;

/// <summary>What shared code must know about a part of a restore. A part without further facts is data that a sandbox restores.</summary>
/// <param name="Name">As <c>--only</c> takes it. It is also the first segment of the part's actions.</param>
public sealed record PartDefinition(string Name)
{
    /// <summary>Parts with a lower value come first in plans and reports.</summary>
    public int Order { get; init; } = int.MaxValue;

    /// <summary>The key of its section in the inventory.</summary>
    public string Section
    {
        get => field ?? Name;
        init;
    }

    /// <summary>False if no point holds it, and its section of the inventory is enough.</summary>
    public bool IsStored { get; init; } = true;

    /// <summary>Whether a point that lists it as a source is expected to have something to restore.</summary>
    public Func<Manifest, bool> IsExpectedIn { get; init; } = _ => true;

    /// <summary>If the inventory describes this part, it and these parts are restored together or not at all.</summary>
    public IReadOnlyList<string> Needs { get; init; } = [];

    /// <summary>The one of <see cref="Needs"/> whose data it restores with its own steps. That part then has no section and no steps.</summary>
    public string? Restores { get; init; }

    /// <summary>The parts that are left out if this one is restored.</summary>
    public IReadOnlyList<PartRule> Excludes { get; init; } = [];

    /// <summary>A part that restores the same data. That one is the default, and both together are refused.</summary>
    public PartRule? AlternativeTo { get; init; }

    /// <summary>The part whose stored changes include those of this one. A sandbox then reads this part at a moment.</summary>
    public string? ChangesIn { get; init; }

    /// <summary>The part that this one repairs while it runs. Such a part uses the other's section, and cannot be selected.</summary>
    public string? Repairs { get; init; }

    /// <summary>Whether <c>history</c> lists its items by default, and the shell completes <c>PART:</c> for them.</summary>
    public bool HasHistory { get; init; }

    /// <summary>Whether a preflight must measure the hosts of the inventory for it.</summary>
    public bool UsesHosts { get; init; }

    /// <summary>Its key under <c>proof.binaries</c>. Null if it has none; then <c>proof.parts</c> cannot leave it out.</summary>
    public string? ProofPrograms { get; init; }

    /// <summary>Why a sandbox cannot restore it, and what can. A point is proven without such a part.</summary>
    public (string Reason, string Hint)? SandboxLimit { get; init; }

    /// <summary>
    /// Whether a warning of its capture means that the restored data lacks something that no row reports. The inventory is null if all of
    /// the point is meant.
    /// </summary>
    public Func<Finding, Inventory?, bool> IsLoss { get; init; } = (_, _) => false;

    /// <summary>The steps whose duration grows with the data. All others take the same time in every restore.</summary>
    public IReadOnlyList<StepSize> Sizes { get; init; } = [];

    /// <summary>The step that sends data to the hosts, if the plan has measured the speed.</summary>
    public StepTransfer? Transfer { get; init; }

    /// <summary>Whether it always restores into a single server, so that the times of a sandbox apply elsewhere too.</summary>
    public bool UsesOneServer { get; init; }
}

/// <param name="Reason">Shown for the part that is left out.</param>
public sealed record PartRule(string Part, string Reason);

/// <summary>An amount of data, and the actions that take longer the larger it is.</summary>
/// <param name="Name">Its key in the sizes of a drill report.</param>
/// <param name="Of">Null if the plan has no such data.</param>
public sealed record StepSize(string Name, Func<RestorePlan, long?> Of, params IReadOnlyList<string> Actions)
{
    /// <summary>In its unit per second; see <see cref="Extrapolation.Seconds"/>.</summary>
    public double SlowestRate { get; init; } = Extrapolation.SlowestByteRate;
}

/// <param name="Seconds">How long the transfer alone takes; null if that is not known.</param>
public sealed record StepTransfer(string Action, Func<RestorePlan, double?> Seconds);
