using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>The objects under one point's id. Artifacts are only summed up, because a fleet has tens of thousands of them.</summary>
internal sealed class ListedObjects
{
    /// <summary>Everything that is not sealed.</summary>
    public List<ObjectEntry> Documents { get; } = [];

    /// <summary>Bytes of everything that is sealed.</summary>
    public long SealedSize { get; private set; }

    /// <summary>Lists a prefix and groups the objects by point.</summary>
    public static async Task<Dictionary<RecoveryPointId, ListedObjects>> ReadAsync(
        IObjectReader reader,
        string prefix,
        CancellationToken cancellationToken
    )
    {
        var byPoint = new Dictionary<RecoveryPointId, ListedObjects>();
        await foreach (var entry in reader.ListAsync(prefix, cancellationToken))
        {
            if (StoreLayout.PointOf(prefix, entry.Key) is not { } id)
            {
                continue;
            }

            var known = byPoint.TryGetValue(id, out var found) ? found : byPoint[id] = new ListedObjects();
            if (IsSealed(entry))
            {
                known.SealedSize += entry.Size;
            }
            else
            {
                known.Documents.Add(entry);
            }
        }

        return byPoint;
    }

    public static bool IsSealed(ObjectEntry entry) =>
        entry.Key.ToString().EndsWith(StoreLayout.SealedSuffix, StringComparison.Ordinal);
}
