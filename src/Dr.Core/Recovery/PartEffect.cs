namespace Dr.Recovery;

/// <summary>What one part of a run has done to its target, beyond the states of its items.</summary>
/// <param name="HasWritten">False only if the part is known to have changed nothing.</param>
public sealed record PartEffect(bool HasWritten)
{
    /// <summary>What it has observed of the application. Only running workloads give <see cref="ApplicationState.Works"/>.</summary>
    public IReadOnlyList<ApplicationHealth> Checks { get; init; } = [];

    /// <inheritdoc cref="ApplicationHealth.FilesAsOf"/>
    public DateTimeOffset? FilesAsOf { get; init; }

    public static bool AnyHasWritten(IReadOnlyList<PartEffect> effects) =>
        effects.Count == 0 || effects.Any(effect => effect.HasWritten);
}
