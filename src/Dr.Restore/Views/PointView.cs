using Dr.Catalogs;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;

namespace Dr.Restore.Views;

/// <summary>What <c>show</c> prints: the manifest as it was signed, and what is known of the point since.</summary>
internal sealed record PointView(
    PointState State,
    Digest ManifestDigest,
    Manifest Manifest,
    IReadOnlyList<Proof> Proofs,
    IReadOnlyList<Hold> Holds,
    IReadOnlyList<Finding> Findings,
    IReadOnlyList<string> Gaps,
    IReadOnlyList<string> Missing
)
{
    public static PointView Of(CatalogEntry entry, KnownHolds holds) =>
        new(
            entry.State,
            entry.Point.ManifestDigest,
            entry.Point.Manifest,
            [.. entry.Proofs.OrderBy(proof => proof.At)],
            [.. holds.ByPoint[entry.Point.Id]],
            [
                .. entry.DamagedProofs.Select(proof => proof.ToFinding(entry.Point, entry.Proofs)),
                .. entry.Damage,
                .. ArchivedObjects.Findings([(entry.Point.Id, entry.Archived)]),
                .. holds.Findings,
            ],
            entry.Point.Gaps,
            entry.Point.Missing
        );
}
