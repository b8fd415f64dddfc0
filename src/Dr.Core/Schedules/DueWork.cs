using Dr.Catalogs;
using Dr.Proofs;

namespace Dr.Schedules;

/// <summary>
/// What is to be done for a cluster now, and since when. Computed from its store and the clock, so that it is right after every loss:
/// of a schedule, of a queue, of the machine that was at work. Pure.
/// </summary>
/// <param name="Backup">Null where nothing is to be done.</param>
/// <param name="Verification">Of the newest point, and of older ones in their turn: also on a day that brings none.</param>
/// <param name="Proof">Of the newest point.</param>
public sealed record DueWork(DateTimeOffset? Backup, DateTimeOffset? Verification, DateTimeOffset? Proof)
{
    /// <summary>How late something may begin where missed times are not made up for: a restart is no missed time.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromHours(1);

    // why: what broke off is made up for; a quarter that began long ago is no reason to drill all clusters of a new service at once
    private static readonly TimeSpan s_drillGrace = TimeSpan.FromDays(7);

    // why: tonight's point may still be on its way, and brings its own verification
    private static readonly TimeSpan s_surelyNoPoint = TimeSpan.FromHours(6);

    /// <remarks>Where the newest point was made by a clock that was ahead, what is due for it is due since the future, and now.</remarks>
    /// <param name="lastBackup">The last time at which the schedule wanted a backup; null where there was none.</param>
    /// <param name="lastProof">The same of proofs.</param>
    public static DueWork Of(
        CatalogListing listing,
        SchedulePolicy policy,
        DateTimeOffset? lastBackup,
        DateTimeOffset? lastProof,
        DateTimeOffset now
    )
    {
        var newest = listing.Points.Count > 0 ? listing.Points[0].Point.CompletedAt : (DateTimeOffset?)null;
        var suspect = newest is not null && listing.Points[0].HasFailed;
        return new DueWork(
            Wanted(policy, lastBackup, now) is { } backup && !listing.HasPointSince(backup, now) ? backup : null,
            newest is { } made ? Reading(listing, made, now) : null,
            (policy.ProofAfterBackup ? newest : Wanted(policy, lastProof, now)) is { } proof
            && newest is not null
            && !suspect
            && !listing.HasProofSince(ProofLevel.Proven, proof, now)
                ? proof
                : null
        );
    }

    /// <summary>Since when a drill is due: the schedule wanted one this week, there was a point to hold it on, and none was held since.</summary>
    /// <param name="drilled">When the last drill was held, by whomever; null where none was.</param>
    /// <param name="last">The last time at which the schedule wanted one.</param>
    public static DateTimeOffset? Drill(
        CatalogListing listing,
        DateTimeOffset? drilled,
        SchedulePolicy policy,
        DateTimeOffset? last,
        DateTimeOffset now
    ) =>
        Wanted(policy, last, now) is { } wanted
        && now - wanted <= s_drillGrace
        && !(drilled >= wanted)
        && listing.Points.Any(entry => entry.Point.CompletedAt <= wanted)
            ? wanted
            : null;

    // why each day: of a cluster that is lost, or does not answer, the old points are all that there is
    private static DateTimeOffset? Reading(CatalogListing listing, DateTimeOffset made, DateTimeOffset now)
    {
        var today = made + TimeSpan.FromDays((now - made).Days);
        return !listing.HasProofSince(ProofLevel.Opened, made, now) ? made
            : now - today >= s_surelyNoPoint && !listing.HasProofSince(ProofLevel.Opened, today, now) ? today
            : null;
    }

    private static DateTimeOffset? Wanted(SchedulePolicy policy, DateTimeOffset? time, DateTimeOffset now) =>
        policy.MakesUpMissed || now - time <= Grace ? time : null;
}
