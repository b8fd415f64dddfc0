using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Infrastructure.NodeAccess;

/// <summary>A loopback port that leads to a port of a pod through the API server, like <c>kubectl port-forward</c>.</summary>
internal sealed class PodRelay : IDisposable
{
    // Each message starts with the number of its channel. The first of each channel has only the port.
    private const string Protocol = "v4.channel.k8s.io";
    private const byte DataChannel = 0;
    private const int PortSize = 2;
    private const int BufferSize = 64 << 10;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ClusterConnectionOptions _connection;
    private readonly ApiRequest _request;
    private readonly TimeProvider _clock;

    public PodRelay(ClusterConnectionOptions connection, ObjectName pod, int port, TimeProvider clock)
    {
        _connection = connection;
        _request = ApiRequest.Get(
            $"connect to {pod}",
            ApiPath.With(ApiPath.Of(pod, "portforward"), ("ports", $"{port}"))
        ) with
        {
            MayBeMissing = true,
            Accept = "*/*",
            WebSocketProtocol = Protocol,
        };
        _clock = clock;
        _listener.Start();
        Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        _ = AcceptAsync();
    }

    public int Port { get; }

    /// <summary>Why the last connection has failed; null if none has.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Connections that are open continue.</summary>
    public void Dispose() => _listener.Dispose();

    private static async Task SendAsync(Stream local, WebSocket remote)
    {
        var buffer = new byte[BufferSize];
        buffer[0] = DataChannel;
        for (int read; (read = await local.ReadAsync(buffer.AsMemory(1))) > 0; )
        {
            await remote.SendAsync(
                buffer.AsMemory(0, read + 1),
                WebSocketMessageType.Binary,
                endOfMessage: true,
                CancellationToken.None
            );
        }
    }

    private static async Task ReceiveAsync(WebSocket remote, Stream local)
    {
        var channel = new byte[1];
        var greeted = new HashSet<byte>();
        while (true)
        {
            await using var message = WebSocketStream.CreateReadableMessageStream(remote);
            if (await message.ReadAsync(channel) == 0)
            {
                if (remote.State != WebSocketState.Open)
                {
                    return;
                }
            }
            else if (greeted.Add(channel[0]))
            {
                await message.ReadExactlyAsync(new byte[PortSize]);
                await message.CopyToAsync(local);
            }
            else if (channel[0] == DataChannel)
            {
                await message.CopyToAsync(local, BufferSize);
            }
            else
            {
                // The node reports that it has lost the pod.
                return;
            }
        }
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                _ = RelayAsync(await _listener.AcceptTcpClientAsync());
            }
        }
        catch (Exception exception) when (exception is SocketException or InvalidOperationException)
        {
            // It was disposed.
        }
    }

    // ssh reports the end of the connection, whatever its cause.
    private async Task RelayAsync(TcpClient client)
    {
        using (client)
        {
            try
            {
                client.NoDelay = true;
                using var api = await ApiClient.ConnectAsync(_connection, _clock, CancellationToken.None);
                using var response = await api.OpenAsync(_request, CancellationToken.None);
                using var remote = await response.ToWebSocketAsync();
                var local = client.GetStream();
                await await Task.WhenAny(SendAsync(local, remote), ReceiveAsync(remote, local));
            }
            catch (Exception exception)
            {
                Failure = exception;
            }
        }
    }
}
