using Dr.Application.Configuration;
using Dr.Application.Status;
using Dr.Catalogs;
using Dr.Drills;
using Dr.Findings;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Protection;
using Dr.Segments;
using Dr.Service.Copying;
using Dr.Service.Following;
using Dr.Service.Watching;
using Dr.Service.Work;

namespace Dr.Service.Status;

/// <summary>A snapshot of one cluster's status, for the web interface and the API.</summary>
internal sealed record ClusterStatus
{
    public required ClusterName Name { get; init; }

    public required DateTimeOffset At { get; init; }

    /// <summary>The result of the last successful store poll; null before the first.</summary>
    public required ClusterProtection? Protection { get; init; }

    /// <summary>Newest first.</summary>
    public IReadOnlyList<CatalogEntry> Points => Protection?.Listing.Points ?? [];

    /// <summary>Why the last store poll failed; null if it succeeded.</summary>
    public required string? WhyUnknown { get; init; }

    /// <summary>Oldest first.</summary>
    public required IReadOnlyList<Night> Nights { get; init; }

    /// <summary>The sources that have continuous protection.</summary>
    public IReadOnlyList<FollowStatus> Followed { get; init; } = [];

    public IReadOnlyList<CopyStatus> Copies { get; init; } = [];

    /// <summary>The findings about <see cref="Followed"/> and <see cref="Copies"/>.</summary>
    public IReadOnlyList<Finding> Warnings { get; init; } = [];

    /// <summary>Null if changes are not to be stored.</summary>
    public ContinuousOptions? Continuous { get; init; }

    /// <summary>With the segments that were stored since the last poll; null before the first.</summary>
    public ClusterVerdict? Verdict =>
        Protection is null
            ? null
            : field ??= ClusterVerdict.Of(
                Protection with
                {
                    Sources = FollowStatus.Extend(Protection.Sources, Followed),
                },
                Logs,
                Continuous,
                Warnings,
                At
            );

    /// <summary>Worst first.</summary>
    public IReadOnlyList<ApplicationStatus> Applications => Verdict?.Applications ?? [];

    public IReadOnlyList<DeletedApplication> Deleted => Protection?.Deleted ?? [];

    /// <summary>It has backups, and no store or copy is known to be on another machine.</summary>
    public bool IsOnlyOnThisMachine => Protection is { IsOnlyOnThisMachine: true, Newest: not null };

    /// <summary>In words; null if no restore was timed yet.</summary>
    public (string Figure, string Basis)? RestoreTime =>
        Protection?.Prediction is { } prediction
            ? RestoreTimeText.OfCluster(
                prediction.Total.TotalSeconds,
                prediction.ApplicationsSeconds is null ? null : prediction.ControlPlaneSeconds,
                prediction.LacksVolumes,
                IsRehearsed,
                Applications
            )
            : null;

    private LogOverview Logs =>
        new(
            Followed.FirstOrDefault(status => status.Source == StreamIndex.Source)?.Newest,
            [.. Protection!.Findings.Where(finding => finding.Code == Codes.Continuous.Damaged)],
            0
        );

    /// <summary>The failed backups of this instance, newest first.</summary>
    public IReadOnlyList<FailedBackup> Failures { get; init; } = [];

    /// <summary>The newest failed backup, unless a complete point was captured after it.</summary>
    public FailedBackup? CurrentFailure =>
        Failures is [var last, ..]
        && !Points.Any(entry => entry.Point.Missing.Count == 0 && entry.Point.CompletedAt > last.EndedAt)
            ? last
            : null;

    public required IReadOnlyList<RunningJob> Running { get; init; }

    /// <summary>The drills in the store, newest first.</summary>
    public required IReadOnlyList<DrillReport> Drills { get; init; }

    /// <summary>Soonest first.</summary>
    public required IReadOnlyList<JobItem> Next { get; init; }

    /// <summary>Null if the cluster is not paused.</summary>
    public required JobPause? Pause { get; init; }

    public Health Health =>
        (WhyUnknown is null ? Verdict?.State : null) switch
        {
            ProtectionState.Unprotected => Health.Unprotected,
            ProtectionState.Attention => Health.Attention,
            // A forgotten pause stops all backups.
            ProtectionState.Protected => Pause is null ? Health.Protected : Health.Attention,
            _ => Health.Unknown,
        };

    /// <summary>Also one that is deleted; null if there is none of that name.</summary>
    public ApplicationStatus? FindApplication(string name) =>
        Applications
            .Concat(Deleted.Select(ApplicationStatus.Of))
            .FirstOrDefault(application => application.Name == name);

    /// <summary>An application with the claims of a backup that was read after the last poll.</summary>
    public ApplicationStatus StatusWith(StoredApplication newer)
    {
        var polled = Protection!.Applications.First(stored => stored.Name == newer.Name);
        var seen = Protection with
        {
            Applications = [polled with { Claims = newer.Claims, Databases = newer.Databases }],
        };
        return ApplicationStatus.Of(seen, Logs, Verdict!.Findings, At)[0];
    }

    public ProtectionState StateOf(ApplicationStatus application) =>
        WhyUnknown is null ? application.State : ProtectionState.Unknown;

    public Health HealthOf(ApplicationStatus application) =>
        StateOf(application) switch
        {
            ProtectionState.Protected => Health.Protected,
            ProtectionState.Attention => Health.Attention,
            ProtectionState.Unprotected => Health.Unprotected,
            _ => Health.Unknown,
        };

    public CatalogEntry? Find(RecoveryPointId point) => Points.FirstOrDefault(entry => entry.Point.Id == point);

    /// <summary>The next older point that is still stored; null for the oldest.</summary>
    public CatalogEntry? Before(RecoveryPointId point) => Points.FirstOrDefault(entry => entry.Point.Id < point);

    public CatalogEntry? NewestProven => Protection?.NewestProven;

    /// <summary>What the last proof of that point did not restore or compare, and why.</summary>
    public IEnumerable<Finding> NotTried =>
        NewestProven
            ?.Proofs.Where(proof => proof is { Level: ProofLevel.Proven, Passed: true })
            .MaxBy(proof => proof.At)
            ?.Findings.Where(finding => finding.Code == Codes.Proof.NotCovered)
        ?? [];

    /// <summary>If false, the predicted restore time covers only the data.</summary>
    public bool IsRehearsed => RecoveryPrediction.IsRehearsed(Drills);

    /// <summary>The data loss if the site were lost now.</summary>
    public TimeSpan? ProvenAge => At - Protection?.OldestSource?.Since;
}
