namespace Dr.EndToEnd.Tests.Twins;

/// <summary>The size and the seed of a run.</summary>
/// <param name="Seed"><c>DR_TWIN_SEED</c>.</param>
/// <param name="Mistakes"><c>DR_TWIN_MISTAKES</c>.</param>
/// <param name="Lanes"><c>DR_TWIN_LANES</c>: how many mistakes are in progress at once. Dr runs at most four sandboxes.</param>
/// <param name="Kinds"><c>DR_TWIN_KINDS</c>: the kinds of mistake to make, separated by commas.</param>
/// <param name="Log"><c>DR_TWIN_LOG</c>: a file that gets a line for each mistake. Differences and Dr's output go to <c>FILE.details</c>.</param>
internal sealed record TwinSettings(int Seed, int Mistakes, int Lanes, IReadOnlyList<string> Kinds, string? Log)
{
    public static TwinSettings FromEnvironment(int mistakes, IReadOnlyList<string> kinds) =>
        new(
            int.Parse(Variable("DR_TWIN_SEED") ?? "1"),
            int.Parse(Variable("DR_TWIN_MISTAKES") ?? $"{mistakes}"),
            int.Parse(Variable("DR_TWIN_LANES") ?? "3"),
            Variable("DR_TWIN_KINDS")?.Split(',') ?? kinds,
            Variable("DR_TWIN_LOG")
        );

    /// <summary>The kind and the seed of each mistake. Every kind occurs before any is repeated, and a shorter run is a prefix of a longer one.</summary>
    public IEnumerable<PlannedMistake> Plan()
    {
        var (random, kinds) = (new Random(Seed), Kinds.ToArray());
        for (var index = 0; index < Mistakes; index++)
        {
            if (index % kinds.Length == 0)
            {
                random.Shuffle(kinds);
            }

            yield return new PlannedMistake(index + 1, kinds[index % kinds.Length], random.Next());
        }
    }

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
