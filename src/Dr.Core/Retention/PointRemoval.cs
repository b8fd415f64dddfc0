using Dr.Findings;
using Dr.Proofs;
using Dr.Stores;

namespace Dr.Retention;

/// <summary>Removes everything under one id. The manifest goes before the artifacts, so that a reader sees a complete point or none.</summary>
internal sealed class PointRemoval(IObjectStore store, StoreLayout layout)
{
    private const int AtOnce = 8;

    /// <returns>Null when nothing is left; otherwise what the store refused.</returns>
    public async Task<Finding?> RemoveAsync(PruneDecision decision, CancellationToken cancellationToken)
    {
        var manifest = layout.Manifest(decision.Id);
        if (decision.State is null)
        {
            await RefuseHiddenAsync(manifest, cancellationToken);
        }
        else
        {
            await RemoveFirstProofAsync(decision.Id, cancellationToken);
            if (!await IsGoneAsync(manifest, cancellationToken))
            {
                return Refused(decision.Id, "none of its data was removed, so it is intact");
            }
        }

        await TryDeleteAsync(StoreLayout.SignatureOf(manifest), cancellationToken);
        // Artifacts go before the proofs: while artifacts remain, the proofs show whether a prune removed the manifest.
        var left = await RemoveAllAsync(layout.PointsPrefix, decision.Id, cancellationToken);
        await RemoveAllAsync(layout.ProofsPrefix, decision.Id, cancellationToken);
        await RemoveAllAsync(layout.HoldsPrefix, decision.Id, cancellationToken);
        return left == 0
            ? null
            : Refused(decision.Id, $"{left} objects are left, and it is no longer a recovery point");
    }

    // Lets the next prune distinguish a killed prune from a lost manifest. The point's state does not change without this proof,
    // because it passed and is the oldest.
    private async Task RemoveFirstProofAsync(RecoveryPointId id, CancellationToken cancellationToken)
    {
        var proofs = await store
            .ListAsync($"{layout.ProofsPrefix}{id}/", cancellationToken)
            .ToListAsync(cancellationToken);
        if (ProofLog.ProofOfBackup(proofs.Select(entry => entry.Key)) is { } first)
        {
            await TryDeleteAsync(first, cancellationToken);
        }
    }

    // If a listing omits the manifest, its point would be mistaken for leftovers.
    private async Task RefuseHiddenAsync(ObjectKey manifest, CancellationToken cancellationToken)
    {
        if (await store.FindAsync(manifest, cancellationToken) is not null)
        {
            throw new StoreException(
                StoreErrorKind.Failed,
                $"{manifest} is in {store.Description}, but its listing did not show it",
                "ask the store's operator to repair its index; do not prune until listings are complete"
            );
        }
    }

    // In a versioned bucket, an older version of the manifest may reappear and form a point without artifacts.
    private async Task<bool> IsGoneAsync(ObjectKey manifest, CancellationToken cancellationToken) =>
        await TryDeleteAsync(manifest, cancellationToken) && await store.FindAsync(manifest, cancellationToken) is null;

    private async Task<int> RemoveAllAsync(string prefix, RecoveryPointId id, CancellationToken cancellationToken)
    {
        var entries = await store.ListAsync($"{prefix}{id}/", cancellationToken).ToListAsync(cancellationToken);
        var left = 0;
        foreach (var batch in entries.Chunk(AtOnce))
        {
            var gone = await Task.WhenAll(batch.Select(entry => TryDeleteAsync(entry.Key, cancellationToken)));
            left += gone.Count(isGone => !isGone);
        }

        return left;
    }

    private async Task<bool> TryDeleteAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        try
        {
            await store.DeleteAsync(key, cancellationToken);
            return true;
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.Denied)
        {
            return false;
        }
    }

    private static Finding Refused(RecoveryPointId id, string state) =>
        new(
            Severity.Warning,
            Codes.Prune.Refused,
            id.ToString(),
            $"the store refused to delete objects of {id}: {state}",
            "make sure that the credentials may delete objects and their versions, and that the objects are not locked"
        );
}
