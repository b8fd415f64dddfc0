using Dr.Errors;
using Dr.Json;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Drills;

/// <summary>The drills of one cluster, as its store keeps them.</summary>
public sealed class DrillLog(StoreLayout layout, IReadOnlyList<TrustedKey> trusted)
{
    /// <summary>Newest first. Ignores reports that no trusted key signed or that cannot be read.</summary>
    /// <exception cref="StoreException">The store is unavailable.</exception>
    public async Task<IReadOnlyList<DrillReport>> ReadAsync(
        IObjectReader reader,
        int most,
        CancellationToken cancellationToken
    ) => (await InspectAsync(reader, most, cancellationToken)).Drills;

    /// <inheritdoc cref="ReadAsync"/>
    /// <returns>The drills, and the store's error if it did not return one of them.</returns>
    internal async Task<(IReadOnlyList<DrillReport> Drills, StoreException? Refusal)> InspectAsync(
        IObjectReader reader,
        int most,
        CancellationToken cancellationToken
    )
    {
        var entries = await reader.ListAsync(layout.DrillsPrefix, cancellationToken).ToListAsync(cancellationToken);
        var reports = entries
            .Select(entry => entry.Key)
            .Where(key => key.ToString().EndsWith(StoreLayout.DrillSuffix, StringComparison.Ordinal));
        var (drills, refusals) = (new List<DrillReport>(), new List<StoreException>());
        foreach (var key in reports.OrderByDescending(key => key.ToString(), StringComparer.Ordinal))
        {
            if (drills.Count == most)
            {
                break;
            }

            try
            {
                drills.AddRange(await TryReadAsync(reader, key, cancellationToken) is { } drill ? [drill] : []);
            }
            catch (StoreException exception)
            {
                refusals.Add(exception);
                refusals.ThrowIfAway();
            }
        }

        return (drills, refusals.LastOrDefault());
    }

    /// <summary>Adds a drill and the page that shows it.</summary>
    /// <returns>The key of the report.</returns>
    public async Task<ObjectKey> AppendAsync(
        IObjectStore store,
        DrillReport drill,
        byte[] page,
        SigningKey signingKey,
        CancellationToken cancellationToken
    )
    {
        // The report is written last, so that its page exists whenever it does.
        await SignedDocuments.CommitAsync(store, layout.DrillPage(drill.At), page, signingKey, cancellationToken);
        var key = layout.Drill(drill.At);
        await SignedDocuments.CommitAsync(store, key, DrJson.ToBytes(drill), signingKey, cancellationToken);
        return key;
    }

    private async Task<DrillReport?> TryReadAsync(
        IObjectReader reader,
        ObjectKey key,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var bytes = await SignedDocuments.ReadAsync(reader, key, trusted, cancellationToken);
            var drill = DrillReport.Parse(bytes, key.ToString());
            return drill.Cluster == layout.Cluster ? drill : null;
        }
        catch (IntegrityException)
        {
            return null;
        }
    }
}
