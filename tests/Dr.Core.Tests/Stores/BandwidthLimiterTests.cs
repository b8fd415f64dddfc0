using Dr.Stores;
using Dr.Testing;
using Microsoft.Extensions.Time.Testing;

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
    public async Task A_point_does_not_wait_for_shared_data_and_both_directions_are_limited()
    {
        var limits = new StoreLimits(1 << 20, new FakeTimeProvider());
        var (pack, segment) = (ObjectKey.Parse("a/volumes/data/00/00"), ObjectKey.Parse("a/segments/1.seg"));
        var buffer = new byte[1 << 20];

        var upload = limits.Upload(pack, new MemoryStream(buffer)).ReadAsync(buffer).AsTask();
        var download = limits.Download(pack, new MemoryStream(buffer)).ReadAsync(buffer).AsTask();
        var small = limits.Upload(segment, new MemoryStream(new byte[1000])).ReadAsync(buffer).AsTask();
        var index = limits.Upload(pack, new MemoryStream(new byte[1000])).ReadAsync(buffer).AsTask();
        var large = limits.Upload(segment, new MemoryStream(buffer)).ReadAsync(buffer).AsTask();

        Assert.Equal(
            (false, false, true, false),
            (upload.IsCompleted, download.IsCompleted, small.IsCompleted, large.IsCompleted)
        );
        Assert.Equal(1000, await small);
        Assert.True(index.IsCompleted);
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
