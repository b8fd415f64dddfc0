namespace Dr.Stores;

/// <summary>A limit in bytes per second, shared by several streams.</summary>
public sealed class BandwidthLimiter(long bytesPerSecond, TimeProvider clock)
{
    // Timers are not much finer, and a connection needs data to send between two reads.
    private static readonly TimeSpan s_ahead = TimeSpan.FromMilliseconds(100);
    private readonly Lock _lock = new();
    private readonly long _started = clock.GetTimestamp();
    private TimeSpan _paidUntil;

    /// <summary>Wraps the content in a rate-limited stream that owns it.</summary>
    public Stream Slow(Stream content) => new PacedStream(content, this);

    /// <summary>What so many bytes take at least.</summary>
    public TimeSpan TimeOf(long bytes) => TimeSpan.FromSeconds((double)bytes / bytesPerSecond);

    private async ValueTask PassAsync(int bytes, CancellationToken cancellationToken)
    {
        TimeSpan wait;
        lock (_lock)
        {
            var now = clock.GetElapsedTime(_started);
            var from = _paidUntil > now ? _paidUntil : now;
            _paidUntil = from + TimeOf(bytes);
            wait = _paidUntil - now - s_ahead;
        }

        if (wait > TimeSpan.Zero)
        {
            await Task.Delay(wait, clock, cancellationToken);
        }
    }

    private sealed class PacedStream(Stream content, BandwidthLimiter limiter) : ForwardReadStream
    {
        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer,
            CancellationToken cancellationToken = default
        )
        {
            var count = await content.ReadAsync(buffer, cancellationToken);
            await limiter.PassAsync(count, cancellationToken);
            return count;
        }

        protected override void Dispose(bool disposing)
        {
            content.Dispose();
            base.Dispose(disposing);
        }
    }
}
