using Dr.Findings;
using Dr.Proofs;

namespace Dr.Catalogs;

/// <summary>A new backup refers to the data of the last one. What a check has found in that counts for it too, until its own proof. Pure.</summary>
internal static class InheritedDamage
{
    public static CatalogListing AddTo(CatalogListing listing, ISharedObjects shared)
    {
        var points = new List<CatalogEntry>();
        List<Finding> open = [];
        foreach (var entry in listing.Points.Reverse())
        {
            var own = PointStates.OpenDamage(entry.Proofs).ToList();
            open.RemoveAll(damage => own.Exists(other => other.Subject == damage.Subject) || HasPassed(entry, damage));
            points.Insert(
                0,
                open.Count == 0 ? entry : entry with { Inherited = [.. open.Where(damage => HasData(entry, damage))] }
            );
            open.AddRange(own);
        }
        return listing with { Points = points };

        bool HasData(CatalogEntry entry, Finding damage) =>
            shared.ApplicationsOf(entry.Point.Manifest).Any(group => group.Contains(damage.Application));
    }

    private static bool HasPassed(CatalogEntry entry, Finding damage) =>
        entry.Proofs.Any(proof => proof.Level == ProofLevel.Proven && proof.HasPassed(damage.Application!));
}
