namespace Dr.Sources.Etcd.Capture;

/// <summary>
/// Cancels a wait if the sender stalls or a deadline passes. Only time spent waiting for the sender counts as stalled, so a slow store
/// is not blamed on the member.
/// </summary>
internal sealed class ProgressWatchdog : IDisposable
{
    private readonly TimeSpan _stall;
    private readonly TimeProvider _clock;
    private readonly CancellationTokenSource _stalled;
    private readonly CancellationTokenSource _late;
    private readonly CancellationTokenSource _any;
    private readonly CancellationToken _cancellationToken;
    private TimeSpan _left;

    public ProgressWatchdog(TimeSpan stall, TimeProvider clock, CancellationToken cancellationToken)
    {
        (_stall, _left, _clock, _cancellationToken) = (stall, stall, clock, cancellationToken);
        _stalled = new CancellationTokenSource(Timeout.InfiniteTimeSpan, clock);
        _late = new CancellationTokenSource(Timeout.InfiniteTimeSpan, clock);
        _any = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stalled.Token, _late.Token);
    }

    /// <summary>Cancelled by the caller, by a stall or by the deadline.</summary>
    public CancellationToken Token => _any.Token;

    public bool IsLate => _late.IsCancellationRequested;

    /// <summary>Counts from now.</summary>
    public void SetDeadline(TimeSpan deadline) => _late.CancelAfter(deadline);

    /// <summary>Resets the stall timeout.</summary>
    public void Progressed() => _left = _stall;

    /// <summary>Waits for the sender, for at most the rest of the stall timeout.</summary>
    /// <exception cref="TimeoutException">It stalled, or the deadline has passed.</exception>
    public async ValueTask<T> WaitAsync<T>(Func<CancellationToken, ValueTask<T>> wait)
    {
        var startedAt = _clock.GetTimestamp();
        try
        {
            ThrowIfOver();
            _stalled.CancelAfter(_left);
            return await wait(Token);
        }
        catch (OperationCanceledException e) when (Verdict() is { } verdict)
        {
            throw new TimeoutException(verdict, e);
        }
        finally
        {
            _stalled.CancelAfter(Timeout.InfiniteTimeSpan);
            _left -= _clock.GetElapsedTime(startedAt);
        }
    }

    public void Dispose()
    {
        _any.Dispose();
        _stalled.Dispose();
        _late.Dispose();
    }

    private void ThrowIfOver()
    {
        _cancellationToken.ThrowIfCancellationRequested();
        if (Verdict() is { } verdict)
        {
            throw new TimeoutException(verdict);
        }
    }

    private string? Verdict() =>
        _cancellationToken.IsCancellationRequested ? null
        : IsLate ? "it did not finish before its deadline"
        : _stalled.IsCancellationRequested || _left <= TimeSpan.Zero
            ? $"no data received for {_stall.TotalSeconds:0.#} seconds"
        : null;
}
