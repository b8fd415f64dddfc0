namespace Dr.Sources.Volumes.Restic;

/// <summary>The speed of a transfer in its last minutes.</summary>
internal sealed class RecentRate(TimeProvider clock)
{
    // restic reads in bursts of several packs, and unchanged files count as read at once.
    private static readonly TimeSpan s_window = TimeSpan.FromMinutes(2);

    private readonly Queue<(long Timestamp, long Bytes)> _samples = new();

    /// <param name="bytes">All that are done.</param>
    /// <returns>Bytes per second; null during the first second.</returns>
    public long? Add(long bytes)
    {
        _samples.Enqueue((clock.GetTimestamp(), bytes));
        while (_samples.Count > 2 && clock.GetElapsedTime(_samples.Peek().Timestamp) > s_window)
        {
            _samples.Dequeue();
        }

        var (since, before) = _samples.Peek();
        var seconds = clock.GetElapsedTime(since).TotalSeconds;
        return seconds < 1 ? null : (long)((bytes - before) / seconds);
    }
}
