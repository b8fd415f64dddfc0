using Dr.Stores;
using Dr.Testing;

namespace Dr.Core.Tests.Stores;

public sealed class BandwidthLimiterTests
{
    [Fact]
    public async Task Streams_that_share_a_rate_limit_together_run_at_just_below_that_limit()
    {
        var clock = new SkippingClock();
        var limiter = new BandwidthLimiter(bytesPerSecond: 4 << 20, clock);
        var start = clock.GetUtcNow();

        await Task.WhenAll(
            Enumerable
                .Range(0, 4)
                .Select(_ => limiter.Slow(new MemoryStream(new byte[1 << 20])).CopyToAsync(Stream.Null, 16 << 10))
        );

        // one second for 4 MiB, less the 100 ms that a stream may run ahead
        Assert.InRange((clock.GetUtcNow() - start).TotalSeconds, 0.89, 0.91);
    }

    [Fact]
    public async Task A_cancelled_stream_does_not_wait_for_its_turn()
    {
        using var cancellation = new CancellationTokenSource();
        var slow = new BandwidthLimiter(bytesPerSecond: 1, TimeProvider.System).Slow(new MemoryStream(new byte[100]));
        var read = slow.CopyToAsync(Stream.Null, cancellation.Token);

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => read);
    }

    [Fact]
    public async Task Closing_a_throttled_stream_closes_the_underlying_connection()
    {
        var content = new MemoryStream();

        await new BandwidthLimiter(bytesPerSecond: 1, TimeProvider.System).Slow(content).DisposeAsync();

        Assert.False(content.CanRead);
    }
}
