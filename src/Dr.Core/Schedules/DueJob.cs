using Dr.Catalogs;
using Dr.Proofs;

namespace Dr.Schedules;

/// <summary>
/// The jobs that are due for a cluster, and since when. Computed from its store and the clock, so it survives the loss of a schedule,
/// a queue or the machine that ran the job. Pure.
/// </summary>
/// <param name="Backup">Null if none is due.</param>
/// <param name="Verification">Of the newest point and, in rotation, of older ones; also due on days without a new point.</param>
/// <param name="Proof">Of the newest point.</param>
public sealed record DueJob(DateTimeOffset? Backup, DateTimeOffset? Verification, DateTimeOffset? Proof)
{
    /// <summary>How late a job may start if missed runs are not caught up, so that a restart does not skip a run.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromHours(1);

    // An interrupted drill is repeated, but a new service must not drill all clusters at once for a date long past.
    private static readonly TimeSpan s_drillGrace = TimeSpan.FromDays(7);

    // Tonight's point may still be in progress, and triggers its own verification.
    private static readonly TimeSpan s_surelyNoPoint = TimeSpan.FromHours(6);

    // The point that replaces an interim one follows within an hour. If it does not, the interim point is checked.
    private static readonly TimeSpan s_interim = TimeSpan.FromHours(2);

    /// <remarks>If the newest point is future-dated, its jobs are due now, with a time in the future.</remarks>
    /// <param name="lastBackup">The last scheduled time of a backup; null if there was none.</param>
    /// <param name="lastProof">The same for proofs.</param>
    public static DueJob Of(
        CatalogListing listing,
        SchedulePolicy policy,
        DateTimeOffset? lastBackup,
        DateTimeOffset? lastProof,
        DateTimeOffset now
    )
    {
        var awaitsNext =
            listing.Points is [{ Point: { IsInterim: true } interim }, ..]
            && (now - interim.CompletedAt).Duration() < s_interim;
        var newest =
            listing.Points.Count > 0 && !awaitsNext ? listing.Points[0].Point.CompletedAt : (DateTimeOffset?)null;
        var suspect = newest is not null && listing.Points[0].HasFailed;
        return new DueJob(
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

    /// <summary>Since when a drill is due: one was scheduled in the last week, a point existed then, and no drill has run since.</summary>
    /// <param name="drilled">When the last drill ran, on any machine; null if none did.</param>
    /// <param name="last">The last scheduled time of a drill.</param>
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

    // Daily, because the old points are all that is left of a lost or unreachable cluster.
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
