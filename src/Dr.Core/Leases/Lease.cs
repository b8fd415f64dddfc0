using Dr.Errors;
using Dr.Stores;

namespace Dr.Leases;

/// <summary>
/// Held until disposal and renewed until the run is cancelled. It avoids duplicate work; losing it does not affect a backup's result.
/// </summary>
/// <remarks>Destructive operations call <see cref="RefuseLostAsync"/> before each step.</remarks>
public sealed class Lease : IAsyncDisposable
{
    private readonly LeaseLog _log;
    private readonly LeaseDocument _taken;
    private readonly TimeProvider _clock;
    private readonly CancellationTokenSource _stop;
    private readonly Task _renewing;
    private long _number;

    /// <param name="taken">The first document of the lease.</param>
    /// <param name="number">The number of that document.</param>
    /// <param name="run">Cancelled when the run ends.</param>
    public Lease(LeaseLog log, LeaseDocument taken, long number, TimeProvider clock, CancellationToken run)
    {
        (_log, _taken, _number, _clock) = (log, taken, number, clock);
        // A hung run never reaches disposal, and must not block other runs forever.
        _stop = CancellationTokenSource.CreateLinkedTokenSource(run);
        _renewing = RenewAsync(_stop.Token);
    }

    /// <summary>Checks in the store that the lease is still held. For operations that must not overlap with another run.</summary>
    /// <exception cref="LeaseHeldException">The lease expired, or another run took it.</exception>
    public async Task RefuseLostAsync(CancellationToken cancellationToken)
    {
        var (_, newest) = await _log.Reader.ReadAsync(cancellationToken);
        var isOurs = _taken.IsOfSameLease(newest);
        if (!isOurs || newest!.ExpiresAt <= _clock.GetUtcNow())
        {
            throw !isOurs && _log.Reader.Holding(newest) is { } other
                ? _log.Held(other)
                : new LeaseHeldException(
                    $"the lease of cluster {_log.Cluster} expired during {_taken.Purpose}: the store could not be written for minutes",
                    "make sure that the store is available, then run the command again"
                );
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _renewing;
        await ReleaseAsync();
        _stop.Dispose();
    }

    private async Task RenewAsync(CancellationToken stop)
    {
        try
        {
            while (true)
            {
                await Task.Delay(StoreLeases.Term / 3, _clock, stop);
                await TryRenewAsync(stop);
            }
        }
        catch (OperationCanceledException)
        {
            // The run has ended.
        }
    }

    // A short store outage must not cost a long run its lease. After a long outage the lease expires, but the run's point is still intact.
    private async Task TryRenewAsync(CancellationToken stop)
    {
        try
        {
            await TryAppendAsync(released: false, stop);
        }
        catch (StoreException)
        {
            // Retried at the next interval.
        }
    }

    private async Task ReleaseAsync()
    {
        try
        {
            // Tried twice: the response to the last renewal may have been lost, and the next run must not wait for minutes.
            if (!await TryAppendAsync(released: true, CancellationToken.None))
            {
                await TryAppendAsync(released: true, CancellationToken.None);
            }

            await _log.RemoveBeforeAsync(_number);
        }
        catch (StoreException)
        {
            // The lease expires by itself, so this must not fail the run.
        }
    }

    private async Task<bool> TryAppendAsync(bool released, CancellationToken cancellationToken)
    {
        var next = _taken with { ExpiresAt = _clock.GetUtcNow() + StoreLeases.Term, Released = released };
        if (await _log.TryCreateAsync(_number + 1, next, cancellationToken))
        {
            _number++;
            return true;
        }

        // The response to an earlier write was lost, or another run has taken over.
        var (number, newest) = await _log.Reader.ReadAsync(cancellationToken);
        _number = _taken.IsOfSameLease(newest) ? number : _number;
        return false;
    }
}
