using Dr.Errors;
using Dr.Findings;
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

    /// <summary>The same, with a finding for each report that was ignored.</summary>
    /// <exception cref="StoreException">The store is unavailable.</exception>
    internal async Task<DrillListing> InspectAsync(IObjectReader reader, int most, CancellationToken cancellationToken)
    {
        var entries = await reader.ListAsync(layout.DrillsPrefix, cancellationToken).ToListAsync(cancellationToken);
        var reports = entries
            .Select(entry => entry.Key)
            .Where(key => key.ToString().EndsWith(StoreLayout.DrillSuffix, StringComparison.Ordinal));
        var drills = new List<DrillReport>();
        var refusals = new List<StoreException>();
        var findings = new List<Finding>();
        foreach (var key in reports.OrderByDescending(key => key.ToString(), StringComparer.Ordinal))
        {
            if (drills.Count == most)
            {
                break;
            }

            try
            {
                drills.Add(await ReadAsync(reader, key, cancellationToken));
            }
            catch (DrException exception) when (exception is StoreException or IntegrityException)
            {
                findings.Add(Unreadable(exception));
                refusals.AddRange(exception is StoreException refusal ? [refusal] : []);
                refusals.ThrowIfAway();
            }
        }

        return new DrillListing(drills, findings) { IsComplete = refusals.Count == 0 };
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

    private Finding Unreadable(DrException exception) =>
        new(
            Severity.Warning,
            Codes.Drill.Unreadable,
            $"{layout.Cluster}",
            $"the report of a drill is not used: {exception.Message}",
            exception is StoreException
                ? exception.Hint
                : "check signing.trusted in dr.yaml; if it is right, find what changed the store, then delete the report and repeat the drill"
        );

    private async Task<DrillReport> ReadAsync(IObjectReader reader, ObjectKey key, CancellationToken cancellationToken)
    {
        var bytes = await SignedDocuments.ReadAsync(reader, key, trusted, cancellationToken);
        var drill = DrillReport.Parse(bytes, key.ToString());
        return drill.Cluster == layout.Cluster
            ? drill
            : throw new IntegrityException($"{key} belongs to cluster {drill.Cluster}", "find out who moved it");
    }
}
