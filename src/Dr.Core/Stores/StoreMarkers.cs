namespace Dr.Stores;

/// <summary>Empty objects whose names record what a run did, for other runs and machines.</summary>
/// <remarks>
/// They are stored beside the leases, the only place that every writer and pruner may write. They are not signed, because a machine
/// that only prunes has no signing key.
/// </remarks>
public sealed class StoreMarkers
{
    /// <summary>A prune removed the point with this id.</summary>
    public const string Pruned = "pruned";

    /// <summary>The user accepted the losses from before the point with this id.</summary>
    public const string Accepted = "accepted";

    /// <summary>The shared objects that were older than the marker are locked until the time in its name.</summary>
    public const string Locked = "locked";

    /// <summary>How much older than the newest one a marker must be to be removed.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(30);

    private readonly List<(string Kind, string Value, ObjectEntry Entry)> _markers = [];

    public static async Task<StoreMarkers> ReadAsync(
        IObjectReader reader,
        StoreLayout layout,
        CancellationToken cancellationToken
    )
    {
        var read = new StoreMarkers();
        await foreach (var entry in reader.ListAsync(layout.LeasesPrefix, cancellationToken))
        {
            if ($"{entry.Key}"[layout.LeasesPrefix.Length..].Split('-', 2) is [Pruned or Accepted or Locked, _] parts)
            {
                read._markers.Add((parts[0], parts[1], entry));
            }
        }

        return read;
    }

    public static async Task AddAsync(
        IObjectStore store,
        StoreLayout layout,
        string kind,
        string value,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await store.PutAsync(
                ObjectKey.Parse($"{layout.LeasesPrefix}{kind}-{value}"),
                Stream.Null,
                cancellationToken
            );
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.AlreadyExists)
        {
            // An interrupted run wrote it.
        }
    }

    /// <summary>Oldest first.</summary>
    public IEnumerable<(string Value, DateTimeOffset WrittenAt)> Of(string kind) =>
        _markers
            .Where(marker => marker.Kind == kind)
            .Select(marker => (marker.Value, marker.Entry.ModifiedAt))
            .OrderBy(marker => marker.ModifiedAt);

    public HashSet<RecoveryPointId> IdsOf(string kind) =>
        [
            .. Of(kind)
                .Where(marker => RecoveryPointId.TryParse(marker.Value, out _))
                .Select(marker => RecoveryPointId.Parse(marker.Value)),
        ];

    /// <summary>Compares only the store's own times, so that a wrong clock on this machine removes nothing.</summary>
    internal async Task RemoveExpiredAsync(IObjectStore store, CancellationToken cancellationToken)
    {
        var entries = _markers.Select(marker => marker.Entry).OrderBy(entry => entry.ModifiedAt).ToList();
        try
        {
            foreach (var entry in entries.TakeWhile(entry => entries[^1].ModifiedAt - entry.ModifiedAt > Lifetime))
            {
                await store.DeleteAsync(entry.Key, cancellationToken);
            }
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.Denied)
        {
            // It is still locked, and so are the newer ones.
        }
    }
}
