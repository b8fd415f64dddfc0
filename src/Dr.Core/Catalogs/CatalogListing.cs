using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;

namespace Dr.Catalogs;

/// <summary>Everything that is stored under a cluster's points prefix.</summary>
/// <param name="Points">The committed points, newest first.</param>
/// <param name="Unfinished">Ids with objects but no manifest: captures that were interrupted or are still running.</param>
/// <param name="Findings">Manifests that cannot be trusted or read, and proofs that the store did not return.</param>
public sealed record CatalogListing(
    IReadOnlyList<CatalogEntry> Points,
    IReadOnlyList<RecoveryPointId> Unfinished,
    IReadOnlyList<Finding> Findings
)
{
    /// <summary>What the proofs of these points have found about their databases.</summary>
    public DatabaseHistory DatabaseHistory() => new(Points.SelectMany(entry => entry.DatabaseProofs));

    /// <summary>Points whose manifest the store did not return, newest first. They may be intact.</summary>
    public IReadOnlyList<RecoveryPointId> Refused { get; init; } = [];

    /// <summary>Points that were committed and whose manifest is gone, newest first. Each has a finding.</summary>
    public IReadOnlyList<RecoveryPointId> Lost { get; init; } = [];

    /// <summary>Stored bytes of the data that the points share.</summary>
    public long SharedSize { get; init; }

    /// <summary>The applications whose repository has lost data, if it is not known which of their backups need it.</summary>
    public IReadOnlyCollection<string> WithUnattributedLoss { get; init; } = [];

    /// <summary>The clusters that had this name before the present one, oldest first.</summary>
    public IReadOnlyList<ClusterLife> Replaced { get; init; } = [];

    /// <summary>The listing as it was when a replaced cluster had its last point.</summary>
    public CatalogListing Until(ClusterLife cluster) =>
        this with
        {
            Points = [.. Points.Where(entry => entry.Point.Id <= cluster.LastPoint)],
            Findings = [.. Findings.Where(finding => RecoveryPointId.Parse(finding.Subject) <= cluster.LastPoint)],
            Refused = [.. Refused.Where(id => id <= cluster.LastPoint)],
            Lost = [.. Lost.Where(id => id <= cluster.LastPoint)],
        };

    /// <summary>The time against which things expire: when the newest point began. Nothing therefore expires while backups fail.</summary>
    public DateTimeOffset ExpiryTime(DateTimeOffset now) =>
        Points.FirstOrDefault(entry => entry.Point.StartedAt <= now)?.Point.StartedAt ?? DateTimeOffset.MinValue;

    /// <summary>The replaced clusters whose last state is still kept.</summary>
    /// <param name="days">For how long after their data was restored.</param>
    public IReadOnlyList<ClusterLife> KeptClusters(int days, DateTimeOffset now) =>
        [.. Replaced.Where(life => life.IsKeptAt(ExpiryTime(now), days))];

    /// <summary>When each point was completed whose own objects are not suspect.</summary>
    public IReadOnlyList<(RecoveryPointId Id, DateTimeOffset Time)> UsableSince() =>
        [
            .. Points
                .Where(entry => entry.OwnState != PointState.Suspect)
                .Select(entry => (entry.Point.Id, entry.Point.CompletedAt)),
        ];

    /// <summary>The ids of all points, including those that cannot be read or trusted.</summary>
    public IEnumerable<RecoveryPointId> Ids =>
        Points
            .Select(entry => entry.Point.Id)
            .Union(Findings.Select(finding => RecoveryPointId.Parse(finding.Subject)));

    /// <summary>The finding about the newest point after that one which cannot be read or trusted; null if there is none.</summary>
    public Finding? FindUnreadableAfter(RecoveryPointId id) =>
        Findings
            .Where(finding => RecoveryPointId.Parse(finding.Subject) > id)
            .MaxBy(finding => RecoveryPointId.Parse(finding.Subject));

    internal static Finding ManifestLost(RecoveryPointId id) =>
        new(
            Severity.Critical,
            Codes.Point.ManifestLost,
            id.ToString(),
            $"the artifacts of {id} exist but its manifest is missing: something other than Dr removed it",
            "restore manifest.json and its signature from an older version in the bucket or from a copy of the store; if neither has them, move the folder out of the store, because stock tools can still read its files"
        );
}
