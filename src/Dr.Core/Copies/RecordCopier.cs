using Dr.Errors;
using Dr.Stores;

namespace Dr.Copies;

/// <summary>Copies signed records: proofs, holds and drill reports.</summary>
internal sealed class RecordCopier(ObjectCopier objects)
{
    /// <summary>The documents under a prefix of the source that the target lacks, oldest first.</summary>
    public async Task<List<ObjectKey>> MissingAsync(string prefix, CancellationToken cancellationToken)
    {
        var there = await objects
            .Target.ListAsync(objects.From.In(objects.To, prefix), cancellationToken)
            .Select(entry => entry.Key)
            .ToHashSetAsync(cancellationToken: cancellationToken);
        return await objects
            .Source.ListAsync(prefix, cancellationToken)
            .Select(entry => entry.Key)
            .Where(key => !$"{key}".EndsWith(StoreLayout.SignatureSuffix, StringComparison.Ordinal))
            .Where(key => !there.Contains(objects.From.In(objects.To, key)))
            .ToListAsync(cancellationToken);
    }

    /// <summary>Skips a document that no trusted key signed, or that a prune has just removed. The source's catalog reports the former.</summary>
    /// <param name="isWanted">Decides by the content; null to copy all.</param>
    public async Task CopyAsync(
        IEnumerable<ObjectKey> keys,
        Func<byte[], Task<bool>>? isWanted,
        CancellationToken cancellationToken
    )
    {
        foreach (var key in keys)
        {
            try
            {
                var document = await objects.ReadSignedAsync(key, cancellationToken);
                if (isWanted is null || await isWanted(document.Content))
                {
                    await objects.PutSignedAsync(key, document, cancellationToken);
                }
            }
            catch (DrException exception)
                when (exception
                        is IntegrityException { IsStoreFault: false }
                            or StoreException { Kind: StoreErrorKind.NotFound }
                )
            {
                // The next record does not depend on this one.
            }
        }
    }
}
