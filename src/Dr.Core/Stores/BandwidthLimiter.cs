namespace Dr.Stores;

/// <summary>A limit in bytes per second, shared by several streams.</summary>
public sealed class BandwidthLimiter(long bytesPerSecond, TimeProvider clock)
{
    // The small files of one capture must not wait for the packs of another.
    private const int SmallStream = 64 << 10;

    // Timers are not much finer, and a connection needs data to send between two reads.
    private static readonly TimeSpan s_ahead = TimeSpan.FromMilliseconds(100);
    private readonly Lock _lock = new();
    private readonly long _started = clock.GetTimestamp();
    private TimeSpan _paidUntil;
    private TimeSpan _priorityPaidUntil;

    /// <summary>Wraps the content in a rate-limited stream that owns it.</summary>
    /// <param name="isBulk">Whether it gets only the bandwidth that the other streams leave.</param>
    public Stream Slow(Stream content, bool isBulk = false) => new PacedStream(content, this, isBulk);

    /// <summary>What so many bytes take at least.</summary>
    public TimeSpan TimeOf(long bytes) => TimeSpan.FromSeconds((double)bytes / bytesPerSecond);

    private async ValueTask PassAsync(int bytes, bool isBulk, CancellationToken cancellationToken)
    {
        TimeSpan wait;
        lock (_lock)
        {
            var now = clock.GetElapsedTime(_started);
            _paidUntil = (_paidUntil > now ? _paidUntil : now) + TimeOf(bytes);
            if (!isBulk)
            {
                _priorityPaidUntil = (_priorityPaidUntil > now ? _priorityPaidUntil : now) + TimeOf(bytes);
            }

            wait = (isBulk ? _paidUntil : _priorityPaidUntil) - now - s_ahead;
        }

        if (wait > TimeSpan.Zero)
        {
            await Task.Delay(wait, clock, cancellationToken);
        }
    }

    private sealed class PacedStream(Stream content, BandwidthLimiter limiter, bool isBulk) : ForwardReadStream
    {
        private long _passed;

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer,
            CancellationToken cancellationToken = default
        )
        {
            var count = await content.ReadAsync(buffer, cancellationToken);
            _passed += count;
            await limiter.PassAsync(count, isBulk && _passed > SmallStream, cancellationToken);
            return count;
        }

        protected override void Dispose(bool disposing)
        {
            content.Dispose();
            base.Dispose(disposing);
        }
    }
}
