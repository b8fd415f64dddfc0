using Dr.Catalogs;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Service.Pruning;

namespace Dr.Service.Api;

/// <summary>All that is known of a point.</summary>
/// <param name="State">suspect, stored, verified or proven.</param>
/// <param name="Manifest">As it lies in the store, with the runbook of each finding: docs/design/schema/manifest.schema.json.</param>
/// <param name="Proofs">Likewise: docs/design/schema/proof.schema.json.</param>
/// <param name="Hold">Null where nobody wants it kept, and while the store does not answer.</param>
internal sealed record ApiPointDetails(string State, Manifest Manifest, IReadOnlyList<Proof> Proofs, KeptPoint? Hold)
{
    public static ApiPointDetails Of(CatalogEntry entry, KeptPoint? hold) =>
        new(entry.State.Word(), entry.Point.Manifest, entry.Proofs, hold);
}
