namespace Dr;

/// <summary>One wait for a condition. The time runs from its creation, and the condition is always read at least once.</summary>
/// <param name="pause">Between two readings; null for one second.</param>
public sealed class Poll(TimeProvider clock, TimeSpan timeout, TimeSpan? pause = null)
{
    private long _startedAt = clock.GetTimestamp();
    private string? _reported;

    /// <summary>Receives what is awaited, each time that changes.</summary>
    public Action<string>? Progress { get; init; }

    public TimeSpan Elapsed => clock.GetElapsedTime(_startedAt);

    public bool IsOver => Elapsed >= timeout;

    /// <returns>The last reading. It is not final if the time is over.</returns>
    public async Task<T> UntilAsync<T>(Func<Task<T>> read, Func<T, bool> isFinal, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (await read() is var value && (isFinal(value) || !await NextAsync(cancellationToken)))
            {
                return value;
            }
        }
    }

    /// <returns>False if the time is over.</returns>
    public Task<bool> UntilAsync(Func<Task<bool>> holds, CancellationToken cancellationToken) =>
        UntilAsync(holds, value => value, cancellationToken);

    /// <summary>Pauses before the next reading. Returns false at once if the time is over.</summary>
    public async Task<bool> NextAsync(CancellationToken cancellationToken)
    {
        if (IsOver)
        {
            return false;
        }

        await PauseAsync(cancellationToken);
        return true;
    }

    /// <summary>For a wait that may last beyond its time.</summary>
    public Task PauseAsync(CancellationToken cancellationToken) =>
        Task.Delay(pause ?? TimeSpan.FromSeconds(1), clock, cancellationToken);

    /// <summary>Lets the time run again, because there was progress.</summary>
    public void Restart() => _startedAt = clock.GetTimestamp();

    public void Report(string state)
    {
        if (state != _reported)
        {
            Progress?.Invoke(_reported = state);
        }
    }
}
