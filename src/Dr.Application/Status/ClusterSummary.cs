using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Copies;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Protection;
using Dr.Segments;
using Dr.Stores;

namespace Dr.Application.Status;

/// <summary>What the loss of a cluster's site would cost now, according to its store.</summary>
public sealed record ClusterSummary(ClusterName Cluster, ProtectionState State, double RpoSeconds, double RtoSeconds)
{
    public IReadOnlyList<RestorableSource> Sources { get; init; } = [];

    public RecoveryPointId? NewestProven { get; init; }

    /// <summary>The age of the oldest data in the newest proven state.</summary>
    public double? ProvenAgeSeconds { get; init; }

    /// <summary>Until the last application has its data; null if no restore was timed yet.</summary>
    public double? RestoreSeconds { get; init; }

    /// <summary>The part of that time before the applications begin; null unless it includes volumes.</summary>
    public double? ControlPlaneSeconds { get; init; }

    /// <inheritdoc cref="RecoveryPrediction.LacksVolumes"/>
    public bool RestoreLacksVolumes { get; init; }

    /// <summary>If false, <see cref="RestoreSeconds"/> covers only the data.</summary>
    public bool IsRehearsed { get; init; }

    public IReadOnlyList<ListedCopy> Copies { get; init; } = [];

    public IReadOnlyList<DatabaseStatus> Databases { get; init; } = [];

    /// <summary>Worst first.</summary>
    public IReadOnlyList<ApplicationStatus> Applications { get; init; } = [];

    /// <summary>The last states of deleted claims and replaced clusters.</summary>
    public IReadOnlyList<KeptState> Kept { get; init; } = [];

    /// <summary>Newest first. They are not in <see cref="Applications"/>.</summary>
    public IReadOnlyList<DeletedApplication> Deleted { get; init; } = [];

    /// <inheritdoc cref="ClusterProtection.IsOnlyOnThisMachine"/>
    public bool IsOnlyOnThisMachine { get; init; }

    /// <summary>Largest first.</summary>
    public IReadOnlyList<ExtraData> BeyondRetention { get; init; } = [];

    /// <summary>Null if the store cannot be read.</summary>
    internal CatalogListing? Listing { get; init; }

    public IReadOnlyList<string> NotProtected { get; init; } = [];

    public IReadOnlyList<Finding> Findings { get; init; } = [];

    /// <summary>A store that cannot be read gives the state <see cref="ProtectionState.Unknown"/>.</summary>
    public static async Task<ClusterSummary> ReadAsync(
        Invocation invocation,
        DrConfiguration configuration,
        ClusterOptions cluster,
        CancellationToken cancellationToken
    )
    {
        var summary = new ClusterSummary(
            cluster.Name,
            ProtectionState.Unknown,
            cluster.Objective.RecoveryPoint.TotalSeconds,
            cluster.Objective.RecoveryTime.TotalSeconds
        );
        using var points = new ConfiguredPoints(configuration, cluster, invocation.ProgramEnvironment);
        try
        {
            var reader = new ProtectionReader(configuration, cluster, invocation.ProgramEnvironment, points.Reader);
            var reading = await invocation.WaitForAsync(
                points.Reader.Description,
                reader.ReadAsync(points.Catalog, cancellationToken)
            );
            var (seen, runs, _, logs) = reading;
            var usable = seen.Listing.UsableSince();
            var copies = await CopiesAsync(points, usable, [.. CoveredWindow.Of(runs, usable), .. logs.IndexWindow()]);
            seen = seen.WithRefillFrom(copies.Where(copy => copy.Newest is not null).MaxBy(copy => copy.Newest)?.Name);
            seen = await FirstBackup.AddToAsync(
                seen,
                points.Reader,
                points.Layout,
                invocation.Clock,
                cancellationToken
            );
            var extra = new ExtraDataReader(configuration, cluster, invocation.ProgramEnvironment);
            return summary.With(reading with { Protection = seen }, copies, cluster, invocation.Modules()) with
            {
                BeyondRetention = await extra.ReadAsync(points, seen, cancellationToken),
            };
        }
        catch (DrException exception) when (exception is StoreException or IntegrityException)
        {
            var copies = await CopiesAsync(null, [], []);
            Finding unknown = Finding.Of(Severity.Critical, Codes.Protection.Unknown, $"{cluster.Name}", exception);
            return summary with { Copies = [.. copies.Select(WithoutLag)], Findings = [unknown] };
        }

        Task<IReadOnlyList<ListedCopy>> CopiesAsync(
            ConfiguredPoints? primary,
            IReadOnlyList<(RecoveryPointId Id, DateTimeOffset Time)> usable,
            IReadOnlyList<CoveredWindow> covered
        ) => ListedCopies.ReadAsync(invocation, configuration, cluster, primary, usable, covered, cancellationToken);
    }

    private ClusterSummary With(
        StoreReading reading,
        IReadOnlyList<ListedCopy> copies,
        ClusterOptions cluster,
        IReadOnlyList<ISourceModule> modules
    )
    {
        var (seen, _, drills, databases) = reading;
        var lags = cluster.Continuous is { Databases: true } options
            ? databases.FindingsAt(seen.At, options, seen.Newest?.Point.CompletedAt ?? seen.At)
            : [];
        var verdict = ClusterVerdict.Of(
            seen,
            databases,
            cluster.Continuous,
            [.. lags, .. copies.SelectMany(Behind)],
            seen.At
        );
        return this with
        {
            State = verdict.State,
            Sources = verdict.Sources,
            NewestProven = seen.NewestProven?.Point.Id,
            ProvenAgeSeconds = seen.ProvenAge?.TotalSeconds,
            RestoreSeconds = seen.PredictedRecovery?.TotalSeconds,
            ControlPlaneSeconds = seen.Prediction is { ApplicationsSeconds: not null } both
                ? both.ControlPlaneSeconds
                : null,
            RestoreLacksVolumes = seen.Prediction?.LacksVolumes ?? false,
            IsRehearsed = RecoveryPrediction.IsRehearsed(drills),
            Copies = copies,
            Databases = databases.Extend(DatabaseList.Of(seen.Listing, modules)),
            Applications = verdict.Applications,
            Kept = seen.Kept,
            Deleted = seen.Deleted,
            IsOnlyOnThisMachine = seen.IsOnlyOnThisMachine,
            Listing = seen.Listing,
            NotProtected = SourceLosses.NotProtectedIn(seen),
            Findings = [.. verdict.Findings.Where(finding => finding.IsDegrading)],
        };
    }

    private static ListedCopy WithoutLag(ListedCopy copy) =>
        copy with
        {
            LagSeconds = null,
            Problem = copy.Problem ?? $"its lag is unknown; run this with --store {copy.Name}",
        };

    private static IEnumerable<Finding> Behind(ListedCopy copy) =>
        copy.Problem is not null
        || copy is { Newest: null, LagSeconds: > 0 }
        || copy.LagSeconds > CopyLag.Tolerated.TotalSeconds
            ?
            [
                new Finding(
                    Severity.Warning,
                    copy.Problem is null ? Codes.Copy.Lag
                        : copy.Differs ? Codes.Copy.Differs
                        : Codes.Copy.Failed,
                    copy.Name,
                    copy.Describe(),
                    $"run `dr-service copy --to {copy.Name}` to see what happens"
                ),
            ]
            : [];
}
