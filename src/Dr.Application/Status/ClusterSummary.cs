using Dr.Application.Configuration;
using Dr.Copies;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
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

    /// <summary>Null if no restore was timed yet.</summary>
    public double? RestoreSeconds { get; init; }

    /// <summary>If false, <see cref="RestoreSeconds"/> covers only the data.</summary>
    public bool IsRehearsed { get; init; }

    public IReadOnlyList<ListedCopy> Copies { get; init; } = [];

    public IReadOnlyList<DatabaseStatus> Databases { get; init; } = [];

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
            var listing = await invocation.WaitForAsync(points.Reader.Description, points.ListAsync(cancellationToken));
            var drills = await points.Catalog.ReadDrillsAsync(cancellationToken);
            var covered = await CoveredWindow.ReadAsync(points.Segments, listing.UsableSince(), cancellationToken);
            var protection = ClusterProtection.Of(
                cluster.Name,
                listing,
                drills,
                cluster.Objective,
                invocation.Clock.GetUtcNow()
            );
            var sources = RestorableSource.Of(
                protection,
                cluster.Sources.Select(source => source.Name),
                [.. covered.Select(window => (window.Source, window.Until))],
                SourceModules.PartsOf(invocation.ProgramEnvironment)
            );
            var copies = await ListedCopies.ReadAsync(
                invocation,
                configuration,
                cluster,
                listing.UsableSince(),
                covered,
                cancellationToken
            );
            List<Finding> findings =
            [
                .. protection.Findings.Where(finding => finding.IsDegrading),
                .. protection.Newest?.Point.Manifest.Findings.Where(PointGaps.IsInconsistency) ?? [],
                .. Lagging(cluster, sources, protection.At, invocation.ProgramEnvironment),
                .. copies.SelectMany(Behind),
                .. configuration.Kit is { } kit
                && RescueKit.CheckOpens(
                    kit.File,
                    kit.ReadIdentities(),
                    listing.Points.Take(1).Select(entry => entry.Point),
                    Severity.Critical
                )
                    is { } closed
                    ? [closed]
                    : Array.Empty<Finding>(),
            ];
            return summary with
            {
                State =
                    findings.Exists(finding => finding.Severity == Severity.Critical) ? ProtectionState.Unprotected
                    : findings.Count > 0
                    || protection.NewestProven is null
                    || sources.Any(source => source.Moment is null)
                        ? ProtectionState.Attention
                    : ProtectionState.Protected,
                Sources = sources,
                NewestProven = protection.NewestProven?.Point.Id,
                ProvenAgeSeconds = protection.ProvenAge?.TotalSeconds,
                RestoreSeconds = protection.PredictedRecovery?.TotalSeconds,
                IsRehearsed = RecoveryPrediction.IsRehearsed(drills),
                Copies = copies,
                Databases = DatabaseList.Of(listing, SourceModules.Of(invocation.ProgramEnvironment)),
                NotProtected = RestorableSource.NotProtectedIn(protection),
                Findings = findings,
            };
        }
        catch (DrException exception) when (exception is StoreException or IntegrityException)
        {
            return summary with
            {
                Copies = await ListedCopies.ReadAsync(invocation, configuration, cluster, [], [], cancellationToken)
                    is var copies
                    ?
                    [
                        .. copies.Select(copy =>
                            copy with
                            {
                                LagSeconds = null,
                                Problem = copy.Problem ?? $"its lag is unknown; run this with --store {copy.Name}",
                            }
                        ),
                    ]
                    : [],
                Findings =
                [
                    new Finding(
                        Severity.Critical,
                        "protection.unknown",
                        $"{cluster.Name}",
                        exception.Message,
                        exception.Hint
                    ),
                ],
            };
        }
    }

    private static IEnumerable<Finding> Lagging(
        ClusterOptions cluster,
        IReadOnlyList<RestorableSource> sources,
        DateTimeOffset now,
        ProgramEnvironment environment
    ) =>
        from source in sources
        where
            SourceModules.Of(environment).Any(module => module.Name == source.Source && module.Changes is not null)
            && now - source.Moment > cluster.Continuous?.ToleratedLag
        select new Finding(
            Severity.Warning,
            "continuous.lag",
            source.Source,
            $"no change of {source.Source} has been stored since {HumanText.Time(source.Moment!.Value)}",
            "check that dr-service is running, then run `dr-service check`"
        );

    private static IEnumerable<Finding> Behind(ListedCopy copy) =>
        copy.Problem is not null
        || copy is { Newest: null, LagSeconds: > 0 }
        || copy.LagSeconds > CopyLag.Tolerated.TotalSeconds
            ?
            [
                new Finding(
                    Severity.Warning,
                    copy.Problem is null ? "copy.lag" : CopyReport.FailedCode,
                    copy.Name,
                    copy.Describe(),
                    $"run `dr-service copy --to {copy.Name}` to see what happens"
                ),
            ]
            : [];
}

public enum ProtectionState
{
    Protected,

    /// <summary>It can be restored, with a warning; or no point is proven yet.</summary>
    Attention,

    /// <summary>It has no point, its newest is damaged, or its objective for data loss is missed.</summary>
    Unprotected,

    Unknown,
}
