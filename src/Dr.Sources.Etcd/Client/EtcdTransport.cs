using System.Net;
using System.Net.Sockets;
using Dr.Infrastructure.Http;
using Grpc.Core;

namespace Dr.Sources.Etcd.Client;

/// <summary>The HTTP connection to exactly one address: HTTP/2 for gRPC, HTTP/1.1 for metrics and the v2 API.</summary>
internal sealed class EtcdTransport : IDisposable
{
    // Lets the member keep sending while a batch is hashed and written. This is also the most that is buffered in memory.
    private const int StreamWindow = 4 << 20;

    private readonly TlsTrust? _trust;

    public EtcdTransport(Uri endpoint, EtcdConnectionOptions options, TimeProvider clock)
    {
        Endpoint = endpoint;
        _trust =
            endpoint.Scheme != Uri.UriSchemeHttps ? null
            : options.Credentials is { } credentials ? new TlsTrust(credentials, clock)
            : options.Tls is { } tls ? new TlsTrust(tls, clock)
            : null;
        // TLS verifies the host name in the URL. The connection always goes to the endpoint, regardless of that name.
        Address =
            options.Tls?.ServerName is { } name && _trust is not null
                ? new UriBuilder(endpoint) { Host = name }.Uri
                : endpoint;
        Http = new HttpClient(new BrokenConnections(Connections(endpoint, options)))
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    public Uri Endpoint { get; }

    /// <summary>The base URL of requests; differs from <see cref="Endpoint"/> if a server name is configured.</summary>
    public Uri Address { get; }

    public HttpClient Http { get; }

    /// <summary>Why the member's certificate was refused; null when it was not.</summary>
    public string? TlsRefusal => _trust?.Refusal;

    /// <inheritdoc cref="TlsTrust.Handshakes"/>
    public int Handshakes => _trust?.Handshakes ?? 0;

    /// <summary>Runs a request on this connection and maps its failures to Dr's errors.</summary>
    /// <exception cref="EtcdException">The member rejected the request or did not respond.</exception>
    public async Task<T> GuardAsync<T>(string question, Func<Task<T>> ask, CancellationToken cancellationToken)
    {
        try
        {
            return await ask();
        }
        catch (RpcException e) when (cancellationToken.IsCancellationRequested && e.StatusCode == StatusCode.Cancelled)
        {
            throw new OperationCanceledException($"stopped while trying to {question} of {Endpoint}", e);
        }
        catch (RpcException e)
        {
            throw EtcdErrorMap.Of(question, Endpoint, e, TlsRefusal);
        }
    }

    public void Dispose()
    {
        Http.Dispose();
        _trust?.Dispose();
    }

    private SocketsHttpHandler Connections(Uri endpoint, EtcdConnectionOptions options)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            UseCookies = false,
            AutomaticDecompression = DecompressionMethods.None,
            ConnectTimeout = options.ConnectTimeout,
            InitialHttp2StreamWindowSize = StreamWindow,
            ConnectCallback = (_, cancellationToken) => DialAsync(endpoint, cancellationToken),
        };
        if (_trust is not null)
        {
            handler.SslOptions = _trust.ForConnection();
        }
        return handler;
    }

    private static async ValueTask<Stream> DialAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(endpoint.IdnHost, endpoint.Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
