using System.Globalization;
using System.Text.Json;
using Dr.Json;
using Dr.Stores;

namespace Dr.Leases;

/// <summary>Reads the documents of a <see cref="LeaseLog"/>.</summary>
public sealed class LeaseReader(IObjectReader store, StoreLayout layout, ILeaseHolders holders, TimeProvider clock)
{
    // A 13-digit number would sort before the last 12-digit one. At one lease per second, this limit is reached after 15,000 years.
    private const long Highest = 500_000_000_000;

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

    /// <summary>The newest document if its lease appears to be held; otherwise null.</summary>
    public LeaseDocument? Holding(LeaseDocument? newest) =>
        newest is { Released: false } && newest.ExpiresAt > clock.GetUtcNow() && !holders.IsCertainlyDead(newest.Holder)
            ? newest
            : null;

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
