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

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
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
        _listener.Start();
        _serving = AcceptAsync(_stop.Token);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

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
        await _serving;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync(CancellationToken cancellationToken)
    {
        var connections = new List<Task>();
        try
        {
            while (true)
            {
                var socket = await _listener.AcceptSocketAsync(cancellationToken);
                connections.RemoveAll(connection => connection.IsCompletedSuccessfully);
                connections.Add(Task.Run(() => ServeAsync(socket, cancellationToken), CancellationToken.None));
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(Socket socket, CancellationToken cancellationToken)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        var connection = new HttpConnection(stream);
        try
        {
            socket.NoDelay = true;
            while (await connection.ReadHeadAsync(cancellationToken) is { } request)
            {
                await AnswerAsync(request, connection, cancellationToken);
            }
        }
        catch (Exception exception) when (exception is IOException or SocketException or OperationCanceledException)
        {
            // The connection is closed. restic repeats the request, unless it has ended.
        }
    }

    // Refusals are 401, 403 and 404, which restic does not retry. The store has retried already.
    private async Task AnswerAsync(
        HttpRequestHead request,
        HttpConnection connection,
        CancellationToken cancellationToken
    )
    {
        var status = HttpStatusCode.Forbidden;
        try
        {
            if (
                !CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(request.Authorization), _authorization)
            )
            {
                status = HttpStatusCode.Unauthorized;
            }
            else if (_failure is null)
            {
                await _protocol.AnswerAsync(request, connection, cancellationToken);
                return;
            }
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.NotFound && request.Method == "GET")
        {
            status = HttpStatusCode.NotFound;
        }
        catch (InvalidDataException)
        {
            status = HttpStatusCode.Forbidden;
        }
        catch (Exception exception) when (exception is not (IOException or OperationCanceledException))
        {
            Interlocked.CompareExchange(ref _failure, exception, null);
        }

        if (connection.HasResponded)
        {
            throw new IOException($"the response to {request} is incomplete");
        }

        await connection.RespondAsync(status, cancellationToken);
    }
}
