using System.Net;
using System.Net.Sockets;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.Servers;

/// <summary>The proxy injects exactly the configured faults, at the configured positions.</summary>
public sealed class FaultProxyTests(SharedRadosGateway shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(70_000)]
    public async Task A_cut_delivers_exactly_the_bytes_before_it(int bytes)
    {
        await using var server = new ByteServer(100_000);
        await using var proxy = FaultProxy.Before("127.0.0.1", server.Port);
        proxy.Add(ProxyFault.CutAfter(bytes, ProxyDirection.FromServer));
        Assert.Equal(bytes, await ReadAllAsync(proxy));
        Assert.Equal(100_000, await ReadAllAsync(proxy));
        proxy.AssertAllExercised();
    }

    [Fact]
    public async Task A_stall_holds_the_bytes_back_until_it_is_cleared()
    {
        await using var server = new ByteServer(100_000);
        await using var proxy = FaultProxy.Before("127.0.0.1", server.Port);
        var stall = proxy.Add(ProxyFault.StallAfter(50_000, ProxyDirection.FromServer));
        var reading = ReadAllAsync(proxy);
        await Waiting.UntilAsync(
            "it stalls",
            Waiting.WaitTimeout,
            _ => Task.FromResult(stall.Exercised == 1),
            Cancellation
        );
        Assert.False(reading.IsCompleted);
        proxy.Clear();
        Assert.Equal(100_000, await reading);
    }

    [Fact]
    public async Task A_throttled_stream_is_held_back_until_the_fault_is_cleared()
    {
        await using var server = new ByteServer(100_000);
        await using var proxy = FaultProxy.Before("127.0.0.1", server.Port);
        var throttle = proxy.Add(ProxyFault.Throttle(20, ProxyDirection.FromServer));
        var reading = ReadAllAsync(proxy);
        await Waiting.UntilAsync(
            "three slices have passed",
            Waiting.WaitTimeout,
            _ => Task.FromResult(throttle.Exercised >= 3),
            Cancellation
        );
        Assert.False(reading.IsCompleted);
        proxy.Clear();
        Assert.Equal(100_000, await reading);
    }

    [Fact]
    public async Task A_closed_port_refuses_connections_and_can_be_reopened()
    {
        await using var server = new ByteServer(10);
        await using var proxy = FaultProxy.Before("127.0.0.1", server.Port);
        await proxy.RefuseAsync();
        var refused = await Assert.ThrowsAsync<SocketException>(() => ReadAllAsync(proxy));
        Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);
        proxy.AcceptAgain();
        Assert.Equal(10, await ReadAllAsync(proxy));
    }

    [Fact]
    public async Task A_fault_that_never_happened_fails_the_test()
    {
        await using var server = new ByteServer(10);
        await using var proxy = FaultProxy.Before("127.0.0.1", server.Port);
        proxy.Add(ProxyFault.CutAfter(11, ProxyDirection.FromServer));
        Assert.Equal(10, await ReadAllAsync(proxy));
        Assert.ThrowsAny<Exception>(proxy.AssertAllExercised);
    }

    [Fact, Slow]
    public async Task A_real_client_reaches_a_real_server_through_the_proxy_and_receives_injected_responses()
    {
        var gateway = await shared.GetAsync();
        var bucket = await gateway.CreateBucketAsync(cancellationToken: Cancellation);
        await using var proxy = FaultProxy.BeforeHttp(gateway.Endpoint);
        using var client = gateway.CreateClient(new Uri($"http://{proxy.Address}"));
        proxy.Add(
            ProxyFault.Answer(
                HttpStatusCode.ServiceUnavailable,
                2,
                TimeSpan.FromSeconds(1),
                request => request.Method == "PUT"
            )
        );
        for (var refusals = 0; refusals < 2; refusals++)
        {
            var refused = await Assert.ThrowsAnyAsync<AmazonServiceException>(() => PutAsync(client, bucket));
            Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
        }

        await PutAsync(client, bucket);
        var listed = await client.ListObjectsAsync(bucket, Cancellation);
        Assert.Equal(300_000, Assert.Single(listed.S3Objects).Size);
        proxy.AssertAllExercised();
    }

    private static Task<PutObjectResponse> PutAsync(AmazonS3Client client, string bucket)
    {
        var request = new PutObjectRequest
        {
            BucketName = bucket,
            Key = "a b/ä",
            InputStream = new MemoryStream(new byte[300_000]),
        };
        return client.PutObjectAsync(request, Cancellation);
    }

    /// <summary>Counts the bytes that arrive before the connection is closed or reset.</summary>
    private static async Task<int> ReadAllAsync(FaultProxy proxy)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, proxy.Port, Cancellation);
        var buffer = new byte[16 * 1024];
        var total = 0;
        try
        {
            await client.GetStream().WriteAsync(new byte[1], Cancellation);
            while (await client.GetStream().ReadAsync(buffer, Cancellation) is var count and > 0)
            {
                total += count;
            }
        }
        catch (IOException)
        {
            // a reset also ends the stream
        }

        return total;
    }

    /// <summary>Sends a fixed number of bytes to each client that has sent one byte.</summary>
    private sealed class ByteServer : IAsyncDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly Task _serving;
        private volatile bool _closed;

        public ByteServer(int bytes)
        {
            _listener.Start();
            _serving = ServeAsync(bytes);
        }

        public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

        public async ValueTask DisposeAsync()
        {
            _closed = true;
            _listener.Stop();
            await _serving;
        }

        private async Task ServeAsync(int bytes)
        {
            while (true)
            {
                try
                {
                    using var client = await _listener.AcceptSocketAsync();
                    // A cut before the client has seen its connection complete would fail the connect call instead.
                    await client.ReceiveAsync(new byte[1]);
                    await client.SendAsync(new byte[bytes]);
                }
                catch (SocketException) when (!_closed)
                {
                    // the client disconnected; accept the next one
                }
                catch (Exception) when (_closed)
                {
                    return;
                }
            }
        }
    }
}
