using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Proving;

/// <summary>Measures the link from the store while restic reads packs. Safe for concurrent use.</summary>
internal sealed class LinkMeter(TimeProvider clock) : IPackReads
{
    // The time of a smaller read is that of its request.
    private const int LeastRead = 256 << 10;
    private const int LeastTotal = 4 << 20;

    private readonly Lock _lock = new();
    private int _running;
    private long _since;
    private long _bytes;

    /// <summary>The time during which a read was running.</summary>
    public TimeSpan Busy { get; private set; }

    /// <summary>Null if too little was read.</summary>
    public double? BytesPerSecond =>
        _bytes >= LeastTotal && Busy > TimeSpan.Zero ? Math.Round(_bytes / Busy.TotalSeconds) : null;

    public Task RunAsync(long bytes, Func<Task> read, CancellationToken cancellationToken) =>
        bytes < LeastRead ? read() : MeasureAsync(read);

    public void Observe(ReadOnlySpan<byte> bytes) => Interlocked.Add(ref _bytes, _running > 0 ? bytes.Length : 0);

    private async Task MeasureAsync(Func<Task> read)
    {
        Count(1);
        try
        {
            await read();
        }
        finally
        {
            Count(-1);
        }
    }

    private void Count(int change)
    {
        lock (_lock)
        {
            Busy += _running > 0 ? clock.GetElapsedTime(_since) : TimeSpan.Zero;
            _since = clock.GetTimestamp();
            _running += change;
        }
    }
}
