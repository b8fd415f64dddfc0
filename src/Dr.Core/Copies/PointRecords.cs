using Dr.Catalogs;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Stores;

namespace Dr.Copies;

/// <summary>Decides which proofs, holds and drill reports a copy gets.</summary>
internal sealed class PointRecords(ObjectCopier objects, OriginalCheck originals, IReadOnlyList<ISharedObjects> shared)
{
    private readonly RecordCopier _records = new(objects);

    /// <summary>Brings the records of the points that the target already has up to date.</summary>
    /// <param name="targetName">Its name in dr.yaml.</param>
    public async Task<CopyReport> UpdateAsync(
        CatalogListing source,
        CatalogListing target,
        string targetName,
        CancellationToken cancellationToken
    )
    {
        var holds = await MissingByPointAsync(objects.From.HoldsPrefix);
        var proofs = await MissingByPointAsync(objects.From.ProofsPrefix);
        var findings = new List<Finding>();
        foreach (var (copy, original) in target.Points.Join(source.Points, IdOf, IdOf, (one, other) => (one, other)))
        {
            await _records.CopyAsync(holds[IdOf(copy)], null, cancellationToken);
            var failed = CopySelection.FailedInTarget(copy, original);
            if (failed.Count > 0)
            {
                findings.Add(CopyReport.OfFailedCheck(copy, objects.Target.Description, targetName));
            }
            // A later proof of the original must not hide that the copy is damaged.
            await CopyProofsAsync(
                original.Point,
                proofs[IdOf(copy)],
                proof =>
                    !failed.Exists(failure => !failure.Passed || PointStates.Covers(proof.Level, failure.Level))
                    && (copy.LostSize == 0 || proof.HasFoundDamage()),
                cancellationToken
            );
        }
        var drills = await _records.MissingAsync(objects.From.DrillsPrefix, cancellationToken);
        await _records.CopyAsync(drills, null, cancellationToken);
        return new CopyReport { Findings = findings };

        static RecoveryPointId IdOf(CatalogEntry entry) => entry.Point.Id;

        async Task<ILookup<RecoveryPointId?, ObjectKey>> MissingByPointAsync(string prefix) =>
            (await _records.MissingAsync(prefix, cancellationToken)).ToLookup(key => StoreLayout.PointOf(prefix, key));
    }

    public async Task CopyHoldsAsync(RecoveryPointId id, CancellationToken cancellationToken)
    {
        var holds = await _records.MissingAsync($"{objects.From.HoldsPrefix}{id}/", cancellationToken);
        await _records.CopyAsync(holds, null, cancellationToken);
    }

    /// <summary>For a point that was just copied. Whether the target has the data of its applications is judged by a listing.</summary>
    public async Task CopyProofsAsync(RecoveryPoint point, CancellationToken cancellationToken)
    {
        var proofs = await _records.MissingAsync($"{objects.From.ProofsPrefix}{point.Id}/", cancellationToken);
        await CopyProofsAsync(point, proofs, _ => true, cancellationToken);
    }

    // A failed proof applies to the copy too, unless the cause is damage to the original's bytes or to its shared data.
    private Task CopyProofsAsync(
        RecoveryPoint point,
        IEnumerable<ObjectKey> keys,
        Func<Proof, bool> isWanted,
        CancellationToken cancellationToken
    ) =>
        _records.CopyAsync(
            keys,
            async content =>
            {
                var proof = Proof.Parse(content, $"a proof of {point.Id}");
                if (!isWanted(proof) || !proof.HasFoundDamage())
                {
                    return isWanted(proof);
                }
                return proof.Level != ProofLevel.Stored
                    && !IsFailureOfSharedData(proof)
                    && await originals.IsIntactAsync(point, cancellationToken);
            },
            cancellationToken
        );

    // An earlier release has the source as the subject of such a finding.
    private bool IsFailureOfSharedData(Proof proof) =>
        proof.Findings.Where(finding => finding.IsDamage).ToList() is [_, ..] damage
        && damage.TrueForAll(finding =>
            finding.IsOfWholeApplication || shared.Any(data => data.Source == finding.Subject)
        );
}
