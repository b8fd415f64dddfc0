using System.Globalization;
using Dr.Catalogs;
using Dr.Findings;
using Dr.Proofs;

namespace Dr.Retention;

/// <summary>Decides which points to keep and remove. Pure: the same facts give the same plan.</summary>
/// <remarks>
/// After a partly executed plan, in any order, the next plan keeps the same points. Anything unknown is kept.
/// </remarks>
public static class RetentionPlanner
{
    private const int MaxNeeds = 5;

    // Longer than any capture takes; the lease keeps runs of this cluster apart anyway.
    private static readonly TimeSpan s_surelyDead = TimeSpan.FromDays(2);

    public static PrunePlan Plan(ClusterName cluster, RetentionPolicy policy, RetentionFacts facts, DateTimeOffset now)
    {
        var verdicts = RetentionRules.Evaluate(policy, facts.Points, facts.Replaced, now);
        var lost = facts.Remains.Where(remains => IsLostPoint(policy, facts, remains, now)).ToList();
        IEnumerable<PruneDecision> decisions =
        [
            .. facts.Points.Select(point => Decide(point, verdicts[point.Id], facts, now)),
            .. lost.Select(remains =>
                Keep(remains.Id, remains.StoredSize, "its manifest is gone, and it would be kept")
            ),
            .. facts.Remains.Except(lost).Select(remains => Decide(remains, facts, now)),
            .. Unreadable(facts).Select(id => Keep(id, 0, "its manifest or a proof cannot be trusted or read")),
        ];
        return new PrunePlan(
            cluster,
            now,
            [.. decisions.OrderByDescending(decision => decision.Id)],
            [
                .. facts.Unreadable,
                .. facts.Points.Where(point => point.LostSize > 0).Select(point => Torn(cluster, point, facts)),
                .. lost.Select(remains => CatalogListing.ManifestLost(remains.Id)),
            ]
        );
    }

    private static PruneDecision Decide(
        PointFacts point,
        IEnumerable<Verdict> verdicts,
        RetentionFacts facts,
        DateTimeOffset now
    )
    {
        var byRule = verdicts.ToLookup(verdict => verdict.Stays);
        IReadOnlyList<string> keep =
        [
            .. byRule[true].Select(verdict => verdict.Reason),
            .. facts.Holds[point.Id].Select(hold => hold.ToString()),
            .. facts
                .Chains.Where(chain => chain.Base == point.Id)
                .Select(chain => $"base of the stored changes of {chain.Chain.Source}"),
            .. NeedsOf(point.Id, facts, byRule[true].Any()),
            .. Locked(point.Id, facts, now),
        ];
        return new PruneDecision(
            point.Id,
            point.IsDamagedInPart ? PointState.Suspect : point.State,
            keep.Count > 0,
            keep.Count > 0 ? keep : Verdict.Against(byRule[false]),
            point.StoredSize
        )
        {
            StartedAt = point.StartedAt,
        };
    }

    // Nearly every application needs the newest point, which stays anyway.
    private static List<string> NeedsOf(RecoveryPointId id, RetentionFacts facts, bool isKeptByRule)
    {
        var needs = facts.Needed.Where(need => need.Point == id && !(isKeptByRule && need.IsRoutine));
        var reasons = needs.Select(need => need.Reason).Distinct().ToList();
        return reasons.Count > MaxNeeds ? [.. reasons.Take(MaxNeeds), $"and {reasons.Count - MaxNeeds} more"] : reasons;
    }

    private static PruneDecision Decide(Remains remains, RetentionFacts facts, DateTimeOffset now)
    {
        IReadOnlyList<string> keep =
        [
            .. now - remains.WrittenAt < s_surelyDead ? ["no point; its capture may still be running"] : (string[])[],
            .. Locked(remains.Id, facts, now),
        ];
        return new PruneDecision(
            remains.Id,
            null,
            keep.Count > 0,
            keep.Count > 0 ? keep : ["no point: left by an interrupted capture or prune"],
            remains.StoredSize
        );
    }

    /// <summary>
    /// Whether something other than a prune removed the manifest of a point that the policy would keep. Its artifacts may be all that
    /// is left of a good backup.
    /// </summary>
    private static bool IsLostPoint(RetentionPolicy policy, RetentionFacts facts, Remains remains, DateTimeOffset now)
    {
        var whole = new PointFacts(remains.Id, remains.Id.Time, PointState.Stored);
        return remains is { WasPoint: true, WrittenAt: not null }
            && (
                facts.Holds.Contains(remains.Id)
                || RetentionRules
                    .Evaluate(policy, [whole, .. facts.Points], facts.Replaced, now)[remains.Id]
                    .Any(verdict => verdict.Stays)
            );
    }

    private static IEnumerable<string> Locked(RecoveryPointId id, RetentionFacts facts, DateTimeOffset now) =>
        !facts.Locks.TryGetValue(id, out var until) || until <= now ? []
        : until == DateTimeOffset.MaxValue ? ["under a legal hold of the store"]
        : [string.Create(CultureInfo.InvariantCulture, $"locked until {until.UtcDateTime:yyyy-MM-dd HH:mm}Z")];

    private static IEnumerable<RecoveryPointId> Unreadable(RetentionFacts facts) =>
        facts.Unreadable.Select(finding => RecoveryPointId.Parse(finding.Subject));

    private static PruneDecision Keep(RecoveryPointId id, long size, string why) =>
        new(id, null, true, [$"not touched: {why}"], size);

    // Not urgent if a newer point is proven.
    private static Finding Torn(ClusterName cluster, PointFacts point, RetentionFacts facts) =>
        new(
            facts.Points.Any(other => other.Id > point.Id && other.State == PointState.Proven)
                ? Severity.Warning
                : Severity.Critical,
            Codes.Point.Damaged,
            point.Id.ToString(),
            $"objects of {point.Id} are gone: {point.LostSize} bytes that its manifest lists are not in the store",
            $"find out what deletes objects there; `dr-restore verify {point.Id} --cluster {cluster}` lists the missing ones"
        );
}
