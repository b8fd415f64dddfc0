using Dr.Catalogs;
using Dr.Drills;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;

namespace Dr.Protection;

/// <summary>How well one cluster is protected at one moment. Computed from its store alone, so that it survives every other loss.</summary>
/// <remarks>It does not account for running jobs or for nights on which nothing was due.</remarks>
public sealed record ClusterProtection
{
    private ClusterProtection(ClusterName cluster, CatalogListing listing, Objective objective, DateTimeOffset at) =>
        (Cluster, Listing, Objective, At) = (cluster, listing, objective, at);

    public ClusterName Cluster { get; }

    /// <summary>When the store was read.</summary>
    public DateTimeOffset At { get; }

    public Objective Objective { get; }

    public CatalogListing Listing { get; }

    /// <summary>When the last drill ran, on any machine; null if none did.</summary>
    public DateTimeOffset? DrilledAt { get; private init; }

    internal bool IsCheckedHere { get; private init; }

    /// <summary>Null if the cluster has no points.</summary>
    public CatalogEntry? Newest => Listing.Points.Count > 0 ? Listing.Points[0] : null;

    /// <summary>Newest first, without future-dated points, which would mask all others until their date.</summary>
    public IEnumerable<CatalogEntry> Past =>
        Listing.Points.Where(entry => entry.Point.StartedAt <= At + ClockSkew.Tolerated);

    /// <summary>The basis of the measured RPO; null if no point in <see cref="Past"/> is proven.</summary>
    public CatalogEntry? NewestProven => Past.FirstOrDefault(entry => entry.ControlPlane == PointState.Proven);

    /// <summary>The measured RPO: what would be lost if the site burned down now.</summary>
    public TimeSpan? ProvenAge => At - OldestSource?.Since;

    /// <summary>
    /// When the oldest data that a restore would use were captured, of the control plane or of any application. The source is null
    /// unless the newest proven point has a gap. A source that no proven point holds completely counts from the oldest point.
    /// </summary>
    public (string? Source, DateTimeOffset Since)? OldestSource =>
        NewestProven?.Point is { } newest
            ? newest
                .Gaps.Select(source => (Source: (string?)source, Since: ProvenCopyOf(source, point => point.Gaps)))
                .Append((Source: null, Since: new[] { newest.FilesCapturedAt, newest.StartedAt }.Min()!.Value))
                .Concat(Applications.Select(application => (Source: (string?)null, Since: ProvenCopyOf(application))))
                .MinBy(source => source.Since)
            : null;

    /// <summary>The same without the state of single applications.</summary>
    internal (string? Source, DateTimeOffset Since)? OldestOfControlPlane =>
        NewestProven?.Point is { } newest
            ? newest
                .ControlPlaneGaps.Select(source =>
                    (Source: (string?)source, Since: ProvenCopyOf(source, point => point.ControlPlaneGaps))
                )
                .Append((Source: null, Since: newest.StartedAt))
                .MinBy(source => source.Since)
            : null;

    /// <summary>The predicted RTO; null if no restore was timed yet. See <see cref="RecoveryPrediction"/>.</summary>
    public TimeSpan? PredictedRecovery => Prediction?.Total;

    public RecoveryPrediction? Prediction { get; private init; }

    /// <summary>Worst first.</summary>
    public IReadOnlyList<Finding> Findings { get; private init; } = [];

    /// <summary>What a restore could reach of each source, when the store was read.</summary>
    public IReadOnlyList<RestorableSource> Sources { get; init; } = [];

    /// <summary>The same for each application.</summary>
    public IReadOnlyList<StoredApplication> Applications { get; init; } = [];

    /// <summary>Of deleted claims and replaced clusters, newest first.</summary>
    public IReadOnlyList<KeptState> Kept { get; init; } = [];

    /// <summary>Newest first. Until a point has recorded the deletion, each is also in <see cref="Applications"/>.</summary>
    public IReadOnlyList<DeletedApplication> Deleted { get; init; } = [];

    /// <summary>No store or copy is known to be on another machine.</summary>
    public bool IsOnlyOnThisMachine { get; init; }

    /// <summary>Of the applications.</summary>
    public IReadOnlyList<ExtraData> Extra { get; init; } = [];

    /// <summary>Those that were run on this machine, newest first.</summary>
    public IReadOnlyList<RollbackRecord> Rollbacks { get; init; } = [];

    /// <summary>The highest severity; null if there are no findings.</summary>
    public Severity? Worst => Findings.Count > 0 ? Findings[0].Severity : null;

    /// <param name="listing">What its store holds.</param>
    /// <param name="drills">Its last ones, newest first.</param>
    /// <param name="isCheckedHere">Whether this machine can open points. If not, another machine must check them.</param>
    public static ClusterProtection Of(
        ClusterName cluster,
        CatalogListing listing,
        IReadOnlyList<DrillReport> drills,
        Objective objective,
        DateTimeOffset now,
        bool isCheckedHere = true
    )
    {
        var seen = new ClusterProtection(cluster, listing, objective, now)
        {
            IsCheckedHere = isCheckedHere,
            // A future-dated drill would mask all others until its date.
            DrilledAt = drills
                .Where(drill => drill.At <= now + ClockSkew.Tolerated)
                .Max(drill => (DateTimeOffset?)drill.At),
            Prediction = RecoveryPrediction.Of(listing.Points, drills),
        };
        return seen with
        {
            Findings = [.. ProtectionRules.Evaluate(seen).OrderByDescending(finding => finding.Severity)],
        };
    }

    /// <summary>Adds findings that the listing alone does not show.</summary>
    public ClusterProtection With(params IEnumerable<Finding?> findings) =>
        this with
        {
            Findings = [.. findings.OfType<Finding>().Concat(Findings).OrderByDescending(finding => finding.Severity)],
        };

    /// <summary>Adds the applications, and the findings about each.</summary>
    /// <param name="source">The one that has their data.</param>
    public ClusterProtection WithApplications(string source, IReadOnlyList<StoredApplication> applications) =>
        WithNew(applications.SelectMany(application => ApplicationRules.Evaluate(this, source, application))) with
        {
            Applications = applications,
        };

    /// <summary>Adds the warnings whose code and subject it does not have yet.</summary>
    public ClusterProtection WithNew(IEnumerable<Finding> findings) =>
        With(
            findings
                .Where(finding => finding.IsDegrading)
                .ExceptBy(
                    Findings.Select(known => (known.Code, known.Subject)),
                    finding => (finding.Code, finding.Subject)
                )
        );

    /// <summary>Adds the replay of the databases' logs to the prediction, and judges the objective again.</summary>
    public ClusterProtection WithLogs(long bytes)
    {
        if (Prediction is null || bytes == 0)
        {
            return this;
        }

        var seen = this with
        {
            Prediction = Prediction with { LogBytes = bytes },
            Findings = [.. Findings.Where(finding => finding.Code != Codes.Protection.RtoMissed)],
        };
        return seen.With(ProtectionRules.RecoveryTime(seen));
    }

    /// <summary>If the store is empty, advises to refill it instead of taking a backup.</summary>
    /// <param name="copy">The name of a copy that may have points; null if there is none.</param>
    public ClusterProtection WithRefillFrom(string? copy) =>
        copy is null
            ? this
            : WithHintIfEmpty(
                $"refill the store with `dr-service copy {Cluster} --from {copy}` (runbooks/store-lost.md); take a backup first only if no copy has a point"
            );

    /// <summary>Replaces the next step for a cluster that has no point.</summary>
    public ClusterProtection WithHintIfEmpty(string hint) =>
        this with
        {
            Findings =
            [
                .. Findings.Select(finding =>
                    finding.Code == Codes.Protection.None ? finding with { Hint = hint } : finding
                ),
            ],
        };

    // Without a proof it counts from when its first backup was due, which can be hours before Dr was installed.
    private DateTimeOffset ProvenCopyOf(StoredApplication application) =>
        application.ProvenAt is null
            ? new[] { application.ProvenAsOf, Past.Last().Point.StartedAt }.Max()
            : application.ProvenAsOf;

    private DateTimeOffset ProvenCopyOf(string source, Func<RecoveryPoint, IReadOnlyList<string>> gapsOf) =>
        (
            Past.FirstOrDefault(entry =>
                entry.ControlPlane == PointState.Proven
                && entry.Point.Sources.Contains(source)
                && !gapsOf(entry.Point).Contains(source)
            ) ?? Past.Last()
        )
            .Point
            .StartedAt;
}
