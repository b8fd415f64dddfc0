namespace Dr.Infrastructure.KubernetesApi;

/// <summary>Cancels a wait if the server sends nothing for too long.</summary>
public sealed class StallWatch : IDisposable
{
    private readonly TimeSpan _limit;
    private readonly CancellationTokenSource _late;
    private readonly CancellationTokenSource _either;

    public StallWatch(TimeSpan limit, TimeProvider clock, CancellationToken cancellationToken)
    {
        _limit = limit;
        _late = new CancellationTokenSource(limit, clock);
        _either = CancellationTokenSource.CreateLinkedTokenSource(_late.Token, cancellationToken);
    }

    public CancellationToken Token => _either.Token;

    public bool HasStalled => _late.IsCancellationRequested;

    /// <summary>Starts the timer before waiting for the server.</summary>
    public void Begin() => _late.CancelAfter(_limit);

    /// <summary>Stops the timer while the server is not being waited for.</summary>
    public void Pause() => _late.CancelAfter(Timeout.InfiniteTimeSpan);

    public void Dispose()
    {
        _either.Dispose();
        _late.Dispose();
    }
}
