using Dr.Findings;

namespace Dr.Catalogs;

/// <summary>Everything that lies under a cluster's points.</summary>
/// <param name="Points">Those that exist, newest first.</param>
/// <param name="Unfinished">Ids under which objects lie but no manifest: a capture that died, or one under way.</param>
/// <param name="Findings">Manifests that are there but cannot be trusted or read, and proofs that the store does not give.</param>
public sealed record CatalogListing(
    IReadOnlyList<CatalogEntry> Points,
    IReadOnlyList<RecoveryPointId> Unfinished,
    IReadOnlyList<Finding> Findings
)
{
    /// <summary>Those whose manifest the store does not give, newest first: each may be as good as any.</summary>
    public IReadOnlyList<RecoveryPointId> Refused { get; init; } = [];

    /// <summary>Points that were committed and whose manifest is gone, newest first. Each has a finding.</summary>
    public IReadOnlyList<RecoveryPointId> Lost { get; init; } = [];

    internal static Finding ManifestLost(RecoveryPointId id) =>
        new(
            Severity.Critical,
            "point.manifest-lost",
            id.ToString(),
            $"the artifacts of {id} are there and its manifest is not: something other than Dr removed it",
            "put manifest.json and its signature back, from an older version in the bucket or a copy of the store; or remove the folder by hand"
        );
}
