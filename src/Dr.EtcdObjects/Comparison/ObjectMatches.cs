using Dr.Findings;
using Dr.Infrastructure.Wording;

namespace Dr.EtcdObjects.Comparison;

/// <summary>The results of comparing a point's objects with the restored cluster, summed over all types.</summary>
internal sealed class ObjectMatches
{
    private const int MaxNamed = 5;
    private readonly Dictionary<(ObjectMatch Health, string Type), long> _counts = [];
    private readonly Dictionary<ObjectMatch, List<string>> _first = [];

    private long All => _counts.Values.Sum();

    private long Gone => Count(ObjectMatch.Missing) + Count(ObjectMatch.Deleted);

    public void Add(TypeComparison type)
    {
        foreach (var (name, health) in type.Matches)
        {
            var key = (health, type.Name);
            _counts[key] = _counts.GetValueOrDefault(key) + 1;
            if (health != ObjectMatch.AsCaptured && First(health).Count < MaxNamed)
            {
                First(health).Add($"{type.Name} {name}");
            }
        }
    }

    /// <summary>A summary to append to another sentence.</summary>
    public string Text()
    {
        var meanwhile = Count(ObjectMatch.Changed) + Count(ObjectMatch.Deleted);
        var own = Count(ObjectMatch.Rewritten);
        return All == 0
            ? ""
            : $"; of the {All} in the point {Count(ObjectMatch.AsCaptured)} are as captured"
                + (meanwhile > 0 ? $", {meanwhile} changed while it was made" : "")
                + (own > 0 ? $", {own} rewritten by this API server" : "");
    }

    /// <param name="isSame">Whether the API server and Dr's exporter have the same versions as at capture.</param>
    public IEnumerable<Finding> Findings(bool isSame)
    {
        // Many objects may be deleted between a list and a snapshot, but never all.
        if (All > 0 && Gone == All)
        {
            yield return Missing("none of the objects that were listed is in the restored cluster", Gone);
        }
        else if (Count(ObjectMatch.Missing) is > 0 and var missing)
        {
            var lost = Missing(
                $"{HumanText.Count(missing, "object")} cannot be found in the restored cluster as listed, and no change before the snapshot explains that",
                missing
            );
            yield return Naming(lost, ObjectMatch.Missing);
        }

        if (Count(ObjectMatch.Different) is > 0 and var different)
        {
            // The stored state was restored. Another version may render it differently, which is not worth a warning every night.
            var differ = new Finding(
                isSame ? Severity.Warning : Severity.Notice,
                Codes.Proof.ObjectsDiffer,
                HumanText.Count(different, "object"),
                "the restored cluster has the listed revision, but serves content that differs from the export",
                isSame
                    ? "compare one of them in the cluster with its file in the point (`dr-restore fetch`); the etcd snapshot has the original"
                    : "use the cluster's version of kube-apiserver; if Dr was upgraded, the next point resolves this"
            );
            yield return Naming(differ, ObjectMatch.Different);
        }
    }

    private static Finding Missing(string message, long count) =>
        new(
            Severity.Critical,
            Codes.Proof.ObjectsMissing,
            HumanText.Count(count, "object"),
            message,
            "check that clusters[].objects and clusters[].etcd refer to the same cluster"
        );

    // Proofs are not encrypted, so they must not reveal object names from the snapshot.
    private Finding Naming(Finding finding, ObjectMatch health) =>
        finding with
        {
            Message = $"{finding.Message}: {Names(health)}",
            Unsealed = finding with { Message = $"{finding.Message}: {Types(health)}" },
        };

    private long Count(ObjectMatch health) =>
        _counts.Where(count => count.Key.Health == health).Sum(count => count.Value);

    private List<string> First(ObjectMatch health)
    {
        if (!_first.TryGetValue(health, out var first))
        {
            _first.Add(health, first = []);
        }

        return first;
    }

    private string Types(ObjectMatch health) =>
        string.Join(
            ", ",
            _counts
                .Where(count => count.Key.Health == health)
                .OrderBy(count => count.Key.Type, StringComparer.Ordinal)
                .Select(count => $"{count.Value} of {count.Key.Type}")
        );

    private string Names(ObjectMatch health)
    {
        var rest = Count(health) - First(health).Count;
        return string.Join(", ", First(health)) + (rest > 0 ? $" and {rest} more" : "");
    }
}
