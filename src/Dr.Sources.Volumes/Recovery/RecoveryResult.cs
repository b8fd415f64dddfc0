using System.Text.Json;
using Dr.Findings;
using Dr.Json;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>What a <see cref="DatabaseRecovery"/> has done with one database.</summary>
internal sealed record RecoveryResult(string Name, string Summary, IReadOnlyList<Finding> Findings)
{
    public const string AsStored = "NOT recovered";

    /// <inheritdoc cref="RecoveredDatabase.Timeline"/>
    public long? Timeline { get; init; }

    /// <inheritdoc cref="RecoveredDatabase.Doubt"/>
    public ManualStep? Doubt { get; init; }
}

/// <summary>Part of the facts of each step that recovers databases.</summary>
internal sealed record RecoveryResults
{
    public IReadOnlyList<RecoveryResult> Databases { get; init; } = [];

    public static IReadOnlyList<RecoveryResult> In(StepOutcome? outcome) =>
        outcome?.Facts?.Deserialize<RecoveryResults>(DrJson.Line)?.Databases ?? [];
}
