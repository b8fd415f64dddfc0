using Dr.Leases;
using Dr.Stores;

namespace Dr.Retention;

/// <summary>The lease and the markers that a prune writes. In a full store, it writes them as soon as it has freed space.</summary>
/// <remarks>While the store is full, no other run can take the lease either.</remarks>
internal sealed class PruneLease(StoreLeases leases, IObjectStore store, StoreLayout layout) : IAsyncDisposable
{
    private readonly Queue<RecoveryPointId> _unannounced = new();
    private Lease? _lease;

    /// <exception cref="Errors.LeaseHeldException">Another run holds the lease.</exception>
    public static async Task<PruneLease> AcquireAsync(
        StoreLeases leases,
        IObjectStore store,
        StoreLayout layout,
        CancellationToken cancellationToken
    )
    {
        var lease = new PruneLease(leases, store, layout);
        await lease.TryWriteAsync(cancellationToken);
        return lease;
    }

    /// <exception cref="Errors.LeaseHeldException">The lease expired, or another run has taken it.</exception>
    public Task CheckAsync(CancellationToken cancellationToken) =>
        _lease?.RefuseLostAsync(cancellationToken) ?? TryWriteAsync(cancellationToken);

    /// <summary>Records that the point is about to be removed, so that no service reports it as lost.</summary>
    public Task AnnounceAsync(RecoveryPointId id, CancellationToken cancellationToken)
    {
        _unannounced.Enqueue(id);
        return TryWriteAsync(cancellationToken);
    }

    /// <summary>Writes what is outstanding.</summary>
    /// <exception cref="StoreException">The store is still full.</exception>
    public async Task<Lease> RequireAsync(CancellationToken cancellationToken)
    {
        _lease ??= await leases.AcquireAsync(Pruner.Purpose, cancellationToken);
        while (_unannounced.TryPeek(out var id))
        {
            await StoreMarkers.AddAsync(store, layout, StoreMarkers.Pruned, $"{id}", cancellationToken);
            _unannounced.Dequeue();
        }

        return _lease;
    }

    public ValueTask DisposeAsync() => _lease?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task TryWriteAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RequireAsync(cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.Full)
        {
            // Tried again after the next removal.
        }
    }
}
