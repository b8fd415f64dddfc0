using System.Globalization;
using Dr.Catalogs;
using Dr.Findings;
using Dr.Manifests;
using Dr.Stores;

namespace Dr.Locks;

/// <summary>Locks everything that a point needs for at least as long as its manifest. Call it under the lease, just before the commit.</summary>
/// <remarks>
/// Shared objects are locked for a further period, and a marker records until when. On most nights, only the objects that are newer
/// than the marker need a request.
/// </remarks>
public sealed class PointLocks(
    IObjectStore store,
    StoreLayout layout,
    IReadOnlyList<ISharedObjects> shared,
    TimeProvider clock
)
{
    private const int AtOnce = 8;
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";

    // The lock of the manifest starts later than those of its objects.
    private static readonly TimeSpan s_margin = TimeSpan.FromMinutes(10);

    // Limits how long unused data stays in the bucket.
    private static readonly TimeSpan s_maxReserve = TimeSpan.FromDays(30);

    // Captures upload objects while others are being locked. Those are older than the marker, and it does not cover them.
    private static readonly TimeSpan s_overlap = TimeSpan.FromHours(6);

    /// <summary>The store that decides which shared objects are in use, if the point is copied from there.</summary>
    public (IObjectReader Store, StoreLayout Layout)? Original { get; init; }

    /// <returns>A finding if the store refused a lock. The point is still worth committing.</returns>
    /// <exception cref="StoreException">The store is unavailable.</exception>
    public async Task<Finding?> LockAsync(Manifest manifest, CancellationToken cancellationToken)
    {
        if (store is not ILockingStore { LockPeriod: { } period } locking)
        {
            return null;
        }

        try
        {
            // An interim point must not wait for the locks of a large repository. The point that follows extends them.
            var sources = manifest.IsInterim() ? [] : shared.Where(source => source.KeysOf(layout, manifest).Any());
            foreach (var source in sources)
            {
                await LockSharedAsync(locking, period, source, manifest.Id, cancellationToken);
            }

            var keys = await StoredKeysAsync(manifest, cancellationToken);
            await ExtendAsync(locking, keys, clock.GetUtcNow() + period + s_margin, cancellationToken);
            return null;
        }
        catch (StoreException exception) when (!exception.IsTransient)
        {
            return new Finding(
                Severity.Warning,
                Codes.Point.NotLocked,
                $"{manifest.Id}",
                $"data of {manifest.Id} can be deleted before its lock ends: {exception.Message}",
                exception.Hint
            );
        }
    }

    internal static IEnumerable<ObjectKey> OwnKeys(
        StoreLayout layout,
        Manifest manifest,
        IReadOnlyList<ISharedObjects> shared
    ) =>
        manifest
            .Objects()
            .Select(entry => layout.InPoint(manifest.Id, entry.Key))
            .Concat(shared.SelectMany(source => source.KeysOf(layout, manifest)));

    private static Task ExtendAsync(
        ILockingStore locking,
        IEnumerable<ObjectKey> keys,
        DateTimeOffset until,
        CancellationToken cancellationToken
    ) =>
        Parallel.ForEachAsync(
            keys,
            new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken },
            async (key, stop) => await locking.ExtendLockAsync(key, until, stop)
        );

    // A copy gets new shared objects after the manifest, so their locks end later anyway.
    private async Task<IEnumerable<ObjectKey>> StoredKeysAsync(Manifest manifest, CancellationToken cancellationToken)
    {
        var keys = OwnKeys(layout, manifest, shared);
        foreach (var source in Original is null ? [] : shared)
        {
            var stored = await store
                .ListAsync(layout.SharedPrefix(source.Source), cancellationToken)
                .Select(entry => entry.Key)
                .ToListAsync(cancellationToken);
            keys = keys.Except(source.KeysOf(layout, manifest).Except(stored));
        }
        return keys;
    }

    private async Task LockSharedAsync(
        ILockingStore locking,
        TimeSpan period,
        ISharedObjects source,
        RecoveryPointId id,
        CancellationToken cancellationToken
    )
    {
        var needed = clock.GetUtcNow() + period + s_margin;
        var reserved = needed + (period < s_maxReserve ? period : s_maxReserve);
        var (value, since) = (await StoreMarkers.ReadAsync(store, layout, cancellationToken))
            .Of(StoreMarkers.Locked)
            .LastOrDefault(marker => marker.Value.StartsWith($"{source.Source}-", StringComparison.Ordinal));
        if (
            !DateTimeOffset.TryParseExact(
                value?.Split('-')[^1],
                TimeFormat,
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal,
                out var until
            )
            || until < needed
            || until > reserved
        )
        {
            (until, since) = (reserved, DateTimeOffset.MinValue);
        }

        var (from, fromLayout) = Original ?? (store, layout);
        var inUse = (await source.ListInUseAsync(from, fromLayout, cancellationToken))
            .Select(key => fromLayout.In(layout, key))
            .ToHashSet();
        var keys = await store
            .ListAsync(layout.SharedPrefix(source.Source), cancellationToken)
            .Where(entry => entry.ModifiedAt + s_overlap >= since && inUse.Contains(entry.Key))
            .Select(entry => entry.Key)
            .ToListAsync(cancellationToken);
        if (keys.Count > 0)
        {
            await ExtendAsync(locking, keys, until, cancellationToken);
            var name = $"{source.Source}-{id}-{until.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}";
            await StoreMarkers.AddAsync(store, layout, StoreMarkers.Locked, name, cancellationToken);
        }
    }
}
