using Dr.Errors;
using Dr.Json;
using Dr.Manifests;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>Reads and appends the holds of one cluster's points.</summary>
public sealed class HoldLog(StoreLayout layout, IReadOnlyList<TrustedKey> trusted)
{
    /// <summary>The holds in force, oldest first.</summary>
    public Task<ILookup<RecoveryPointId, Hold>> ReadAsync(IObjectReader reader, CancellationToken cancellationToken) =>
        ReadAsync(reader, DateTimeOffset.MaxValue, cancellationToken);

    /// <summary>The holds that were in force at the given time or later.</summary>
    /// <remarks>An untrusted hold still counts and an untrusted release does not, so that an error never deletes a point.</remarks>
    public async Task<ILookup<RecoveryPointId, Hold>> ReadAsync(
        IObjectReader reader,
        DateTimeOffset since,
        CancellationToken cancellationToken
    )
    {
        var words = new List<(RecoveryPointId Id, Hold Hold)>();
        await foreach (var entry in reader.ListAsync(layout.HoldsPrefix, cancellationToken))
        {
            if (
                StoreLayout.PointOf(layout.HoldsPrefix, entry.Key) is { } id
                && !entry.Key.ToString().EndsWith(StoreLayout.SignatureSuffix, StringComparison.Ordinal)
                && entry.Key != layout.GuardOf(id)
                && await ReadAsync(reader, id, entry.Key, cancellationToken) is { } hold
            )
            {
                words.Add((id, hold));
            }
        }

        return words
            .GroupBy(word => word.Id, word => word.Hold)
            .SelectMany(point => InForce([.. point], since).Select(hold => (Id: point.Key, Hold: hold)))
            .ToLookup(word => word.Id, word => word.Hold);
    }

    public Task AppendAsync(
        IObjectStore store,
        Hold hold,
        SigningKey signingKey,
        CancellationToken cancellationToken
    ) =>
        SignedDocuments.CommitAsync(
            store,
            layout.Hold(hold.Id, hold.At, hold.Released ? "released" : "held"),
            DrJson.ToBytes(hold),
            signingKey,
            cancellationToken
        );

    private static IEnumerable<Hold> InForce(IReadOnlyList<Hold> words, DateTimeOffset since)
    {
        var released = words.Where(word => word.Released && word.At <= since).Max(word => (DateTimeOffset?)word.At);
        return words.Where(word => !word.Released && !(word.At <= released)).OrderBy(word => word.At);
    }

    private async Task<Hold?> ReadAsync(
        IObjectReader reader,
        RecoveryPointId id,
        ObjectKey key,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var bytes = await SignedDocuments.ReadAsync(reader, key, trusted, cancellationToken);
            var hold = Hold.Parse(bytes, key.ToString());
            return hold.Id == id && hold.Cluster == layout.Cluster ? hold : Unbelievable(id, key);
        }
        catch (DrException exception) when (exception is not StoreException && exception.Code != ErrorCode.KeyMissing)
        {
            return Unbelievable(id, key);
        }
    }

    private Hold? Unbelievable(RecoveryPointId id, ObjectKey key) =>
        key.ToString().EndsWith("-released.json", StringComparison.Ordinal)
            ? null
            : new Hold
            {
                Id = id,
                Cluster = layout.Cluster,
                Released = false,
                Because =
                    $"{key} exists, although no trusted key signed it for this point; release the hold if it is wrong",
                Who = "somebody",
                At = StoreLayout.TimeOf(key) ?? id.Time,
                By = new CreatedBy("", "", ""),
            };
}
