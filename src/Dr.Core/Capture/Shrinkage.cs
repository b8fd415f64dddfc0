using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Manifests;

namespace Dr.Capture;

/// <summary>
/// Compares each source with its last good state. A backup taken after an accidental deletion is intact and passes every proof, while
/// the good points are pruned one by one. Each manifest passes that state on, so it is found however old it is. Pure.
/// </summary>
public static class Shrinkage
{
    /// <summary>The largest point of this period is the good state, so that a loss in several steps is noticed too.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromDays(3.5);

    // Smaller counts fluctuate daily in a small cluster.
    private const long Few = 100;

    // A source records how much it holds in one of these fields of its facts.
    private static readonly string[] s_units = ["keys", "objects", "rows", Files];

    // Each volume is checked for emptiness separately, and some may be empty.
    private const string Files = "files";

    /// <summary>Adds the findings and the last good states to the manifest of a new point.</summary>
    /// <param name="recent">Newest first.</param>
    internal static Manifest Compare(Manifest manifest, IReadOnlyList<RecoveryPoint> recent)
    {
        var earlier = recent.Select(point => point.Manifest).ToList();
        var sources = recent
            .SelectMany(point => point.Sources)
            .Union(earlier.SelectMany(point => point.LastGood ?? []).Select(state => state.Source))
            .Except(manifest.Accepted ?? []);
        var states = new List<LastGoodState>();
        var findings = new List<Finding>();
        foreach (var good in sources.Select(source => LastGoodOf(source, recent, earlier)).OfType<LastGoodState>())
        {
            var loss = DescribeLoss(manifest, good);
            if (loss is not null || !manifest.Sources.ContainsKey(good.Source) || IsHalfRestored(manifest, good.Source))
            {
                states.Add(good with { IsLost = loss is not null });
            }

            findings.AddRange(loss is null ? [] : [Lost(manifest.Cluster, good, loss)]);
        }

        return manifest with
        {
            LastGood = states.Count == 0 ? null : states,
            Findings = [.. manifest.Findings, .. findings],
        };
    }

    private static LastGoodState? LastGoodOf(
        string source,
        IReadOnlyList<RecoveryPoint> recent,
        List<Manifest> manifests
    )
    {
        var good = new List<LastGoodState>();
        foreach (var (point, manifest) in recent.Zip(manifests))
        {
            if (manifest.LastGood?.FirstOrDefault(state => state.Source == source) is { } passedOn)
            {
                // A source that has recovered since is compared with its new state only.
                good.AddRange(good.Count == 0 ? [passedOn] : []);
                break;
            }

            if (point.HasUsable(source))
            {
                good.Add(new LastGoodState(source, point.Id, CountOf(manifest, source)?.Count, IsLost: false));
            }

            if (manifest.Accepted?.Contains(source) == true)
            {
                break;
            }
        }

        return good.MaxBy(state => state.Count ?? 0);
    }

    private static string? DescribeLoss(Manifest manifest, LastGoodState good) =>
        !manifest.Policy.Sources.Contains(good.Source) ? $"is no longer configured in dr.yaml, but was in {good.Point}"
        : !manifest.Sources.ContainsKey(good.Source)
            ? (good.IsLost ? $"has not recovered the content of {good.Point}" : null)
        : CountOf(manifest, good.Source) is var (count, unit)
        && ((good.Count >= Few && count < good.Count / 2) || (good.Count > 0 && count == 0 && unit != Files))
            ? FormattableString.Invariant($"has {count:N0} {unit}, and had {good.Count:N0} in {good.Point}")
        : null;

    private static Finding Lost(ClusterName cluster, LastGoodState good, string loss) =>
        new(
            Severity.Warning,
            Codes.Point.Shrunk,
            good.Source,
            loss,
            $"Dr keeps {good.Point} until {good.Source} is back; if the change is intended, run `dr-service backup {cluster} --accept {good.Source}`"
        );

    private static bool IsHalfRestored(Manifest manifest, string source) =>
        manifest.Findings.Any(finding => PointGaps.HalfRestoredSource(finding) == source);

    private static (long Count, string Unit)? CountOf(Manifest manifest, string source)
    {
        foreach (var unit in s_units)
        {
            if (manifest.Sources[source]?[unit] is JsonValue value && value.TryGetValue<long>(out var count))
            {
                return (count, unit);
            }
        }

        return null;
    }
}
