using System.Net;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using System.Text;
using Dr.Randomness;
using Dr.Stores;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>
/// Serves a repository to one restic process, on a loopback port and with a credential that ends with the gateway. restic therefore
/// works with every store, and never sees a store credential.
/// </summary>
internal sealed class ResticGateway : IAsyncDisposable
{
    public const string User = "dr";

    private const int MaxBindAttempts = 10;

    private readonly HttpListener _listener;
    private readonly CancellationTokenSource _stop = new();
    private readonly RestProtocol _protocol;
    private readonly byte[] _authorization;
    private readonly Task _serving;
    private Exception? _failure;

    public ResticGateway(ResticFiles files, GatewayRights rights, IRandomSource random)
    {
        var secret = new byte[32];
        random.Fill(secret);
        Token = Convert.ToHexStringLower(secret);
        _authorization = Encoding.ASCII.GetBytes(
            $"Basic {Convert.ToBase64String(Encoding.ASCII.GetBytes($"{User}:{Token}"))}"
        );
        _protocol = new RestProtocol(files, rights);
        (_listener, Port) = Listen();
        _serving = AcceptAsync(_stop.Token);
    }

    public int Port { get; }

    /// <summary>The password of <see cref="User"/>.</summary>
    public string Token { get; }

    public static string UrlOf(int port) => $"rest:http://127.0.0.1:{port}/";

    /// <summary>Rethrows the first failure of the store. restic only sees that its requests are refused.</summary>
    public void ThrowIfFailed()
    {
        if (_failure is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        // This also ends the reads and writes of open requests.
        _listener.Close();
        await _serving;
        _stop.Dispose();
    }

    // HttpListener cannot bind port 0, and another process may take a free port before it does.
    private static (HttpListener Listener, int Port) Listen()
    {
        for (var attempt = 1; ; attempt++)
        {
            int port;
            using (var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
            {
                probe.Bind(new IPEndPoint(IPAddress.Loopback, 0));
                port = ((IPEndPoint)probe.LocalEndPoint!).Port;
            }

            var listener = new HttpListener { Prefixes = { $"http://127.0.0.1:{port}/" } };
            try
            {
                listener.Start();
                return (listener, port);
            }
            catch (HttpListenerException) when (attempt < MaxBindAttempts)
            {
                // A listener that failed to start has closed itself.
            }
        }
    }

    private static bool IsDisconnect(Exception exception) =>
        exception is IOException or HttpListenerException or ObjectDisposedException or OperationCanceledException;

    private async Task AcceptAsync(CancellationToken cancellationToken)
    {
        var requests = new List<Task>();
        try
        {
            while (true)
            {
                var context = await _listener.GetContextAsync().WaitAsync(cancellationToken);
                var exchange = new HttpExchange(context);
                requests.RemoveAll(request => request.IsCompletedSuccessfully);
                requests.Add(
                    Task.Run(() => ServeAsync(exchange, context.Response, cancellationToken), CancellationToken.None)
                );
            }
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested)
        {
            await Task.WhenAll(requests);
        }
    }

    private async Task ServeAsync(
        HttpExchange exchange,
        HttpListenerResponse response,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await AnswerAsync(exchange, cancellationToken);
            response.Close();
        }
        catch (Exception exception) when (IsDisconnect(exception) || cancellationToken.IsCancellationRequested)
        {
            // restic repeats the request, unless it has ended.
            response.Abort();
        }
    }

    // Refusals are 401, 403 and 404, which restic does not retry. The store has retried already.
    private async Task AnswerAsync(HttpExchange exchange, CancellationToken cancellationToken)
    {
        var status = HttpStatusCode.Forbidden;
        try
        {
            if (
                !CryptographicOperations.FixedTimeEquals(
                    Encoding.ASCII.GetBytes(exchange.Request.Headers["Authorization"] ?? ""),
                    _authorization
                )
            )
            {
                status = HttpStatusCode.Unauthorized;
            }
            else if (_failure is null)
            {
                await _protocol.AnswerAsync(exchange, cancellationToken);
                return;
            }
        }
        catch (StoreException exception)
            when (exception.Kind == StoreErrorKind.NotFound && exchange.Request.HttpMethod == "GET")
        {
            status = HttpStatusCode.NotFound;
        }
        catch (InvalidDataException)
        {
            status = HttpStatusCode.Forbidden;
        }
        catch (Exception exception) when (!IsDisconnect(exception))
        {
            Interlocked.CompareExchange(ref _failure, exception, null);
        }

        if (exchange.HasResponded)
        {
            throw new IOException($"the response to {exchange.Path} is incomplete");
        }

        await exchange.RespondAsync(status, cancellationToken);
    }
}
