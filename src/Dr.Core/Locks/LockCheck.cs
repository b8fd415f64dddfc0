using Dr.Catalogs;
using Dr.Findings;
using Dr.Manifests;
using Dr.Stores;

namespace Dr.Locks;

/// <summary>Checks that everything that a point needs is locked for as long as its manifest.</summary>
public sealed class LockCheck(
    IObjectReader store,
    StoreLayout layout,
    IReadOnlyList<ISharedObjects> shared,
    TimeProvider clock
)
{
    private const int AtOnce = 8;
    private const int SampleSize = 10;

    // Earlier releases lock each object from the time of its upload.
    private static readonly TimeSpan s_tolerance = TimeSpan.FromHours(1);

    /// <summary>A copy also holds shared objects that the primary store has given up, and whose locks are no longer extended.</summary>
    public bool IsCopy { get; init; }

    /// <param name="checksAllShared">False to check only a sample of the shared objects.</param>
    /// <returns>Empty if the locks are sufficient or have ended, or if Dr does not lock objects in this store.</returns>
    public async Task<IReadOnlyList<Finding>> RunAsync(
        RecoveryPoint point,
        bool checksAllShared,
        CancellationToken cancellationToken
    )
    {
        if (point.IsInterim || store is not ILockReader { LockPeriod: { } period } locks)
        {
            return [];
        }

        try
        {
            var manifest = layout.Manifest(point.Id);
            var until = await locks.FindLockAsync(manifest, cancellationToken) ?? point.CompletedAt + period;
            if (until <= clock.GetUtcNow())
            {
                return [];
            }

            var required = until - (point.CompletedAt - point.StartedAt) - s_tolerance;
            foreach (var batch in (await KeysAsync(point, checksAllShared, cancellationToken)).Chunk(AtOnce))
            {
                var found = await Task.WhenAll(batch.Select(key => locks.FindLockAsync(key, cancellationToken)));
                if (Array.FindIndex(found, end => !(end >= required)) is >= 0 and var index)
                {
                    return [NotLocked(point, until, batch[index], found[index])];
                }
            }

            return [];
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.Denied)
        {
            return
            [
                new Finding(
                    Severity.Notice,
                    Codes.Point.LocksUnread,
                    $"{point.Id}",
                    $"its locks were not checked: {exception.Message}",
                    "grant this account s3:GetObjectRetention"
                ),
            ];
        }
    }

    private static Finding NotLocked(RecoveryPoint point, DateTimeOffset until, ObjectKey key, DateTimeOffset? end) =>
        new(
            Severity.Warning,
            Codes.Point.NotLocked,
            $"{point.Id}",
            $"{point.Id} should be locked until {until:u}, but needs {key}, which is {(end is null ? "not locked" : $"locked only until {end:u}")}",
            "take a new backup, which locks what it needs; see docs/guides/buckets.md"
        );

    private async Task<List<ObjectKey>> KeysAsync(
        RecoveryPoint point,
        bool checksAllShared,
        CancellationToken cancellationToken
    )
    {
        var manifest = layout.Manifest(point.Id);
        List<ObjectKey> keys =
        [
            manifest,
            StoreLayout.SignatureOf(manifest),
            .. PointLocks.OwnKeys(layout, point.Manifest, shared),
        ];
        foreach (var source in shared.Where(source => source.KeysOf(layout, point.Manifest).Any()))
        {
            // Every point needs the first shared object, and its lock is extended together with the others.
            var inUse = IsCopy
                ? (await source.ListAsync(store, layout, cancellationToken)).Take(1).Select(first => first.Key)
                : await source.ListInUseAsync(store, layout, cancellationToken);
            keys.AddRange(checksAllShared ? inUse : inUse.Take(SampleSize));
        }

        return keys;
    }
}
