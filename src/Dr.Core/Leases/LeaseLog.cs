using System.Globalization;
using System.Text.Json;
using Dr.Errors;
using Dr.Json;
using Dr.Stores;

namespace Dr.Leases;

/// <summary>
/// The lease of a cluster as the store has it: numbered documents, of which the newest counts. Creating the next number takes, renews or
/// releases it, and create-only puts let one writer win.
/// </summary>
public sealed class LeaseLog(IObjectStore store, StoreLayout layout, ILeaseHolders holders, TimeProvider clock)
{
    // A 13-digit number would sort before the last 12-digit one. At one lease per second, this limit is reached after 15,000 years.
    private const long Highest = 500_000_000_000;

    public ClusterName Cluster => layout.Cluster;

    /// <returns>The newest document and its number. The number is 0 if there is none; the document is null if it is not a valid lease.</returns>
    public async Task<(long Number, LeaseDocument? Newest)> ReadAsync(CancellationToken cancellationToken)
    {
        var number = 0L;
        ObjectEntry? newest = null;
        await foreach (var entry in store.ListAsync(layout.LeasesPrefix, cancellationToken))
        {
            // Unrelated objects under this prefix must not block every backup.
            var name = Path.GetFileNameWithoutExtension(entry.Key.ToString());
            if (
                long.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var found)
                && found <= Highest
                && entry.Key == layout.Lease(found)
            )
            {
                (number, newest) = (found, entry);
            }
        }

        return (number, newest is null ? null : await ReadAsync(newest, cancellationToken));
    }

    /// <returns>False if another run has already written that number.</returns>
    public async Task<bool> TryCreateAsync(long number, LeaseDocument document, CancellationToken cancellationToken)
    {
        try
        {
            await store.PutAsync(layout.Lease(number), new MemoryStream(DrJson.ToBytes(document)), cancellationToken);
            return true;
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.AlreadyExists)
        {
            return false;
        }
    }

    public async Task RemoveBeforeAsync(long number)
    {
        var kept = layout.Lease(number).ToString();
        var entries = await store.ListAsync(layout.LeasesPrefix, CancellationToken.None).ToListAsync();
        foreach (var entry in entries.Where(entry => string.CompareOrdinal(entry.Key.ToString(), kept) < 0))
        {
            await store.DeleteAsync(entry.Key, CancellationToken.None);
        }
    }

    /// <summary>The newest document if its lease appears to be held; otherwise null.</summary>
    public LeaseDocument? Holding(LeaseDocument? newest) =>
        newest is { Released: false } && newest.ExpiresAt > clock.GetUtcNow() && !holders.IsCertainlyDead(newest.Holder)
            ? newest
            : null;

    public LeaseHeldException Held(LeaseDocument held) =>
        new(
            $"another run holds the lock on cluster {Cluster}: {held.Purpose}, process {held.Holder.ProcessId} on "
                + $"{held.Holder.Host}, since {held.AcquiredAt:u}",
            $"wait for it to finish; if it has crashed, its lease expires at {held.ExpiresAt:u}"
        );

    private async Task<LeaseDocument?> ReadAsync(ObjectEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            await using var stream = await store.OpenAsync(entry.Key, 0, null, cancellationToken);
            return await JsonSerializer.DeserializeAsync<LeaseDocument>(stream, DrJson.Options, cancellationToken);
        }
        catch (JsonException)
        {
            // Dr did not write this document, so the lease is free.
            return null;
        }
        catch (StoreException)
        {
            // A document that the store has lost must not block every backup; a running holder writes the next one within its term.
            // If the store is unavailable, taking the lease fails anyway.
            return Unread(entry);
        }
    }

    private static LeaseDocument Unread(ObjectEntry entry) =>
        new(
            new LeaseHolder($"an unknown machine ({entry.Key} cannot be read)", "", 0, 0),
            StoreLeases.Unknown,
            entry.ModifiedAt,
            entry.ModifiedAt + StoreLeases.Term,
            Released: false
        );
}
