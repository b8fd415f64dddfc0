using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>The objects under one point's id. Artifacts are only summed up, because a fleet has tens of thousands of them.</summary>
public sealed class ListedObjects
{
    /// <summary>Everything that is not sealed.</summary>
    public List<ObjectEntry> Documents { get; } = [];

    /// <summary>Bytes of everything that is sealed.</summary>
    public long SealedSize { get; private set; }

    /// <inheritdoc cref="ObjectEntry.IsInArchiveClass"/>
    public List<ObjectKey> InArchiveClass { get; } = [];

    /// <summary>Lists a prefix and groups the objects by point.</summary>
    public static async Task<Dictionary<RecoveryPointId, ListedObjects>> ReadAsync(
        IObjectReader reader,
        string prefix,
        CancellationToken cancellationToken
    )
    {
        var byPoint = new Dictionary<RecoveryPointId, ListedObjects>();
        var folder = "";
        var known = default(ListedObjects);
        await foreach (var entry in reader.ListAsync(prefix, cancellationToken))
        {
            // The keys of a point are adjacent, so its id is parsed only once.
            if (known is null || !entry.Key.ToString().StartsWith(folder, StringComparison.Ordinal))
            {
                if (StoreLayout.PointOf(prefix, entry.Key) is not { } id)
                {
                    continue;
                }

                folder = $"{prefix}{id}/";
                known = byPoint.TryGetValue(id, out var found) ? found : byPoint[id] = new ListedObjects();
            }

            if (IsSealed(entry))
            {
                known.SealedSize += entry.Size;
                known.InArchiveClass.AddRange(entry.IsInArchiveClass ? [entry.Key] : []);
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

    // A replaced object has a different size or time. Half a digest detects that, in a tenth of the memory.
    public static UInt128 DigestOf(IEnumerable<ObjectEntry> documents)
    {
        var text = new StringBuilder();
        foreach (var (key, size, modifiedAt) in documents)
        {
            text.Append(CultureInfo.InvariantCulture, $"{key} {size} {modifiedAt.UtcTicks}\n");
        }

        return BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString())));
    }
}
