using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Protection;

namespace Dr.Application.Status;

/// <summary>What the loss of one application would cost now. Pure.</summary>
/// <param name="Name">Its namespace.</param>
public sealed record ApplicationStatus(
    string Name,
    IReadOnlyList<StoredClaim> Claims,
    IReadOnlyList<DatabaseStatus> Databases,
    IReadOnlyList<Finding> Findings
)
{
    public ProtectionState State { get; private init; }

    /// <summary>Why it is not protected, in a few words; null if it is.</summary>
    public string? Problem { get; private init; }

    public long Bytes => Claims.Sum(claim => claim.Bytes);

    /// <summary>Of its oldest claim; null if one has no backup.</summary>
    public DateTimeOffset? Moment =>
        Claims.Any(claim => claim is { IsLeftOut: false, Moment: null }) ? null : Claims.Min(claim => claim.Moment);

    /// <summary>Since then, a point with its claims and each of its databases have passed a proof. Null if one never has.</summary>
    public DateTimeOffset? ProvenAt { get; private init; }

    /// <summary>From the start of a rebuild until it has its data; null if that was not measured.</summary>
    public double? RestoreSeconds { get; private init; }

    /// <inheritdoc cref="StoredApplication.Interval"/>
    public BackupInterval? Interval { get; private init; }

    /// <summary>Those that were run on this machine, newest first.</summary>
    public IReadOnlyList<RollbackRecord> Rollbacks { get; private init; } = [];

    /// <summary>How long the newest of those took that ran without an interruption; null if there is none.</summary>
    public double? RollbackSeconds =>
        Rollbacks.Select(rollback => rollback.Duration?.TotalSeconds).FirstOrDefault(seconds => seconds is not null);

    /// <summary>Null unless it has no claim any more.</summary>
    public DeletedApplication? Deleted { get; private init; }

    public static ApplicationStatus Of(DeletedApplication deleted) =>
        new(deleted.Name, [], [], [])
        {
            State = ProtectionState.Attention,
            Problem = "deleted",
            Deleted = deleted,
        };

    /// <param name="findings">All of the cluster.</param>
    /// <returns>Worst first.</returns>
    public static IReadOnlyList<ApplicationStatus> Of(
        ClusterProtection seen,
        LogOverview logs,
        IEnumerable<Finding> findings,
        DateTimeOffset now
    )
    {
        var history = seen.Listing.DatabaseHistory();
        var byApplication = findings.ToLookup(finding => finding.Application);
        var failed = history
            .Current.Where(database => database.Failure is not null)
            .ToLookup(database => ClaimName.Of(database.Name).Namespace);
        return
        [
            .. seen
                .Applications.Select(StatusOf)
                .OrderByDescending(application => application.State)
                .ThenBy(application => application.Moment)
                .ThenBy(application => application.Name, StringComparer.Ordinal),
        ];

        ApplicationStatus StatusOf(StoredApplication stored)
        {
            // A damaged database may no longer be recognized.
            var databases = logs.Extend([
                .. stored.Databases.Select(history.StatusOf).UnionBy(failed[stored.Name], database => database.Name),
            ]);
            var proofs = databases
                .Where(database => database.Exemption is null)
                .Select(database => history.LastSoundAt(database.Name))
                .Append(stored.ProvenAt);
            var own = byApplication[stored.Name].UnionBy(stored.Findings, finding => (finding.Code, finding.Subject));
            var status = new ApplicationStatus(
                stored.Name,
                stored.Claims,
                databases,
                [.. own.Where(finding => finding.IsDegrading).OrderByDescending(finding => finding.Severity)]
            )
            {
                // Null sorts first.
                ProvenAt = proofs.Order().First(),
                RestoreSeconds = seen.Prediction?.SecondsOf(stored.Name),
                Interval = stored.Interval,
                Rollbacks = [.. seen.Rollbacks.Where(rollback => rollback.Application == stored.Name)],
            };
            var (state, problem) = status.Evaluate(now, seen.Objective.RecoveryPoint, stored.ProvenAt);
            return status with { State = state, Problem = problem };
        }
    }

    /// <summary>For example <c>58 of 60 applications protected</c>.</summary>
    public static string Tally(int protectedCount, int all) =>
        $"{protectedCount} of {HumanText.Count(all, "application")} protected";

    /// <summary>The age of its files, and that of the databases whose logs are stored.</summary>
    public string DescribeLoss(DateTimeOffset now, Func<TimeSpan, string> duration)
    {
        if (Moment is not { } moment)
        {
            return Claims.Any(claim => claim.Moment is not null) ? "whole claims" : "everything";
        }

        var followed =
            from engine in Databases.GroupBy(database => database.Engine)
            where engine.All(database => database.FromChanges)
            select $" ({engine.Key}: {Since(engine.Min(database => database.Moment!.Value))})";
        return Since(moment) + string.Concat(followed);

        string Since(DateTimeOffset time) => duration(now > time ? now - time : TimeSpan.Zero);
    }

    private (ProtectionState, string?) Evaluate(
        DateTimeOffset now,
        TimeSpan objective,
        DateTimeOffset? pointProvenAt
    ) =>
        this switch
        {
            { Moment: null } => (ProtectionState.Unprotected, "a claim has no usable backup"),
            _ when Databases.Any(database => database.Failure is not null) => (
                ProtectionState.Unprotected,
                "a database is damaged"
            ),
            _ when Findings.Any(finding => finding.IsDamage) => (
                ProtectionState.Unprotected,
                "its newest backup is damaged"
            ),
            _ when Findings.Any(finding => finding is { Code: Codes.Volumes.Abnormal, Severity: Severity.Critical }) =>
                (ProtectionState.Unprotected, "a volume has lost its disk or its database"),
            _ when now - Moment > objective => (ProtectionState.Unprotected, "older than the objective"),
            _ when Findings.Any(finding => finding.Code == Codes.Protection.RpoMissed) => (
                ProtectionState.Unprotected,
                "no complete, proven backup within the objective"
            ),
            _ when Findings.Any(finding => finding.Code == Codes.Volumes.NotRestored) => (
                ProtectionState.Attention,
                "the data of its replaced cluster is not restored"
            ),
            _ when Findings.Any(finding => finding.Code == Codes.Run.Interrupted) => (
                ProtectionState.Attention,
                "its rollback has not finished"
            ),
            _ when Databases.Any(database => database.NotChecked is not null) => (
                ProtectionState.Attention,
                "a database is not checked"
            ),
            { Findings: [{ Code: Codes.Volumes.Shrunk }, ..] } => (
                ProtectionState.Attention,
                "a claim has less data than before"
            ),
            { Findings: [var worst, ..] } => (ProtectionState.Attention, worst.Code),
            _ when Moment - now > ClockSkew.Tolerated => (
                ProtectionState.Attention,
                "its backup is dated in the future"
            ),
            { ProvenAt: null } => (ProtectionState.Attention, "not proven yet"),
            _ when now - pointProvenAt > objective => (ProtectionState.Attention, "not proven within the objective"),
            _ => (ProtectionState.Protected, null),
        };
}
