using Dr.Catalogs;

namespace Dr.Retention;

/// <summary>A day, week, month or year of which the policy keeps a point.</summary>
/// <param name="Noun">For example <c>week</c>.</param>
/// <param name="Best">The point that is kept for the control plane.</param>
/// <param name="Points">All its usable points.</param>
public sealed record KeptPeriod(string Noun, RecoveryPointId Best, IReadOnlySet<RecoveryPointId> Points)
{
    public static IReadOnlyList<KeptPeriod> In(CatalogListing listing, RetentionPolicy policy, DateTimeOffset now)
    {
        var counted = RetentionRules.Counted(RetentionFacts.PointsIn(listing), now, areSuspect: false);
        return [.. PeriodRule.Of(policy).SelectMany(rule => rule.Kept(counted, policy.TimeZone))];
    }
}
