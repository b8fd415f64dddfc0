using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Dr.Bench.Week;

/// <summary>Forwards TCP connections, and delays everything that a client sends.</summary>
internal sealed class DelayProxy(IPEndPoint listen, IPEndPoint server, TimeSpan delay, TimeProvider clock)
{
    private const int BufferBytes = 64 << 10;

    /// <summary>Returns only by cancellation.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var listener = new TcpListener(listen);
        listener.Start();
        while (true)
        {
            _ = ForwardAsync(await listener.AcceptTcpClientAsync(cancellationToken), cancellationToken);
        }
    }

    private async Task ForwardAsync(TcpClient client, CancellationToken cancellationToken)
    {
        using var accepted = client;
        using var upstream = new TcpClient { NoDelay = true };
        client.NoDelay = true;
        await upstream.ConnectAsync(server, cancellationToken);
        var queue = Channel.CreateUnbounded<(long ReceivedAt, byte[] Bytes)>();
        // Either side may reset the connection, which ends all three.
        await Task.WhenAny(
            upstream.GetStream().CopyToAsync(client.GetStream(), BufferBytes, cancellationToken),
            ReceiveAsync(),
            SendAsync()
        );
        queue.Writer.Complete();

        async Task ReceiveAsync()
        {
            var buffer = new byte[BufferBytes];
            while (await client.GetStream().ReadAsync(buffer, cancellationToken) is > 0 and var length)
            {
                queue.Writer.TryWrite((clock.GetTimestamp(), buffer[..length]));
            }
        }

        async Task SendAsync()
        {
            await foreach (var (receivedAt, bytes) in queue.Reader.ReadAllAsync(cancellationToken))
            {
                var rest = delay - clock.GetElapsedTime(receivedAt);
                await Task.Delay(rest > TimeSpan.Zero ? rest : TimeSpan.Zero, clock, cancellationToken);
                await upstream.GetStream().WriteAsync(bytes, cancellationToken);
            }
        }
    }
}
