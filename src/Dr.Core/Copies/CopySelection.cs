using Dr.Catalogs;
using Dr.Proofs;
using Dr.Retention;

namespace Dr.Copies;

/// <summary>Chooses the points to copy. Pure.</summary>
public static class CopySelection
{
    /// <summary>The points of the source that the target lacks, wholly or in part; newest first.</summary>
    internal static List<CatalogEntry> Missing(CatalogListing source, CatalogListing target)
    {
        var whole = target.Points.Where(entry => entry.LostSize == 0).Select(entry => entry.Point.Id).ToHashSet();
        return [.. source.Points.Where(entry => !whole.Contains(entry.Point.Id))];
    }

    /// <summary>
    /// The ids that the target's rules would keep if it had the points of both stores. Any other point would be copied and pruned
    /// again every night.
    /// </summary>
    /// <param name="rest">Holds, chains of segments, and what the applications need.</param>
    public static HashSet<RecoveryPointId> Kept(
        ClusterName cluster,
        IEnumerable<CatalogEntry> both,
        RetentionFacts rest,
        RetentionPolicy policy,
        DateTimeOffset now
    )
    {
        // A point that is damaged in one store only counts as the intact one.
        var points = both.GroupBy(entry => entry.Point.Id)
            .Select(same => PointFacts.Of(same.MaxBy(entry => entry.State)!))
            .OrderByDescending(point => point.Id);
        var plan = RetentionPlanner.Plan(cluster, policy, rest with { Points = [.. points] }, now);
        return [.. plan.Decisions.Where(decision => decision.Stays).Select(decision => decision.Id)];
    }

    /// <summary>The checks that a suspect point has failed in the target, and not in the source.</summary>
    internal static List<Proof> FailedInTarget(CatalogEntry copy, CatalogEntry original) =>
        copy.State == PointState.Suspect
            ?
            [
                .. copy.Proofs.Where(proof =>
                    proof.HasFoundDamage() && original.Proofs.All(other => other.At != proof.At)
                ),
            ]
            : [];
}
