using Dr.Findings;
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
