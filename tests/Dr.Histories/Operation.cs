namespace Dr.Histories;

/// <param name="Weight">How often it is chosen, relative to the others.</param>
/// <param name="Run">Returns false, without any effect, if it is not possible now.</param>
/// <param name="Source">The one source that it concerns, if any.</param>
internal sealed record Operation(string Name, int Weight, Func<Site, bool> Run, string? Source = null)
{
    /// <summary>How many operations it counts as, so that a long one does not make a history longer.</summary>
    public int Length { get; init; } = 1;

    /// <summary>Runs one that is possible.</summary>
    public static Operation RunOne(Site site, IReadOnlyList<Operation> operations)
    {
        Operation[] weighted =
        [
            .. operations.SelectMany(operation => Enumerable.Repeat(operation, operation.WeightIn(site))),
        ];
        site.Random.Shuffle(weighted);
        return weighted.Distinct().First(operation => operation.Run(site));
    }

    // Most faults need several operations on the same source, which an even choice rarely brings together.
    private int WeightIn(Site site) =>
        Weight
        * (
            Source is null ? 3
            : Source == site.Focus ? 8
            : 1
        );
}
