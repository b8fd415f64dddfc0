using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Manifests;

namespace Dr.Capture;

/// <summary>
/// Warns if a source holds much less than in the last days, or is no longer captured. A backup taken after an accidental deletion is
/// intact and passes every proof, while the good points are pruned one by one. Pure.
/// </summary>
public static class Shrinkage
{
    /// <summary>How long the warning lasts: a loss on Friday night must still be reported on Monday.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromDays(3.5);

    // Smaller counts fluctuate daily in a small cluster.
    private const long Few = 100;

    // A source records how much it holds in one of these fields of its facts.
    private static readonly string[] s_counts = ["keys", "objects", "rows", "files"];

    /// <param name="sources">What is captured now, as the manifest will have it.</param>
    /// <param name="wanted">The configured sources, including those that failed.</param>
    internal static IEnumerable<Finding> Since(
        IReadOnlyList<RecoveryPoint> recent,
        JsonObject sources,
        IReadOnlyList<string> wanted
    ) => Missing(recent, wanted).Concat(Shrunk(recent, sources));

    // A section that was removed from dr.yaml temporarily and then forgotten fails no backup and no proof.
    private static IEnumerable<Finding> Missing(IReadOnlyList<RecoveryPoint> recent, IReadOnlyList<string> wanted) =>
        from source in recent.SelectMany(point => point.Sources).Distinct()
        where !wanted.Contains(source)
        let last = recent.First(point => point.Sources.Contains(source))
        select new Finding(
            Severity.Warning,
            "point.shrunk",
            source,
            $"is no longer captured, but was in {last.Id}",
            $"if this is unintended, configure clusters[].{source} in dr.yaml again"
        );

    private static IEnumerable<Finding> Shrunk(IReadOnlyList<RecoveryPoint> recent, JsonObject sources) =>
        from source in sources
        from field in s_counts
        let count = (Source: source.Key, Field: field)
        let most = recent.MaxBy(point => Read(point.Manifest.Sources, count) ?? 0)
        let had = Read(most?.Manifest.Sources, count)
        let has = Read(sources, count)
        where had >= Few && has < had / 2
        select new Finding(
            Severity.Warning,
            "point.shrunk",
            count.Source,
            FormattableString.Invariant($"held {has:N0} {count.Field}, and {had:N0} in {most!.Id}"),
            $"if the deletion was unintended, run `dr-service hold {most.Manifest.Cluster} {most.Id} --because \"much is missing since\"`"
        );

    private static long? Read(JsonObject? sources, (string Source, string Field) count) =>
        sources?[count.Source]?[count.Field] is JsonValue value && value.TryGetValue<long>(out var number)
            ? number
            : null;
}
