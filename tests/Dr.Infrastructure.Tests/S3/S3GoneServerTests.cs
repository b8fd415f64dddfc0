using Dr.Stores;
using Dr.Testing;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Infrastructure.Tests.S3;

/// <summary>These tests kill the server, so they start their own.</summary>
[Slow]
public sealed class S3GoneServerTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_server_that_is_killed_and_restarted_during_a_put_receives_the_whole_object()
    {
        await using var gateway = await RadosGateway.StartAsync(Cancellation);
        var bucket = await gateway.CreateBucketAsync(cancellationToken: Cancellation);
        var options = S3TestStores.Options(gateway, bucket) with { Retry = new() };
        using var store = S3TestStores.Open(options);
        var content = StoreExtensions.SomeBytes(14 << 20);
        var source = new GatedStream(content, 8 << 20);
        var put = store.PutAsync(ObjectKey.Parse("key"), source, Cancellation);
        await source.Reached.WaitAsync(Cancellation);

        await gateway.StopAsync(Cancellation);
        source.GoOn();
        await gateway.StartAgainAsync(Cancellation);
        await put;

        StoreExtensions.AssertSame(content, await store.ReadAsync("key", Cancellation));
    }

    /// <summary>Returns the bytes up to a position, signals that it was reached, and waits there.</summary>
    private sealed class GatedStream(byte[] content, int place) : ForwardReadStream
    {
        private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _goOn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _position;

        public Task Reached => _reached.Task;

        public void GoOn() => _goOn.SetResult();

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer,
            CancellationToken cancellationToken = default
        )
        {
            if (_position >= place)
            {
                _reached.TrySetResult();
                await _goOn.Task.WaitAsync(cancellationToken);
            }

            var count = Math.Min(Math.Min(buffer.Length, 1 << 20), content.Length - _position);
            content.AsMemory(_position, count).CopyTo(buffer);
            _position += count;
            return count;
        }
    }
}
