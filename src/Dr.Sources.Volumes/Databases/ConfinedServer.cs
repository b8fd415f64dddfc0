using System.Data.Common;
using System.Net.Sockets;
using System.Text;
using Dr.Infrastructure.Confinement;
using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Volumes.Databases;

/// <summary>Runs a server for as long as Dr queries it. Dr itself is the client, because a program that may connect could reach any socket.</summary>
internal static class ConfinedServer
{
    /// <summary>Between the attempts to connect to a server that is starting.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    // Bounds Dr's memory, because the server is not trusted.
    private const long MaxAnswerBytes = 256 << 20;
    private const int FieldOverhead = 64;

    // A client notices a crash before the server has written its cause.
    private static readonly TimeSpan s_lastWords = TimeSpan.FromSeconds(5);

    /// <param name="client">Gets the folder of the socket, waits for the server, and queries it. It throws if it has lost the server.</param>
    /// <returns>The result of the server, with its log. It has succeeded if the client has finished.</returns>
    public static async Task<HostResult> RunAsync(
        RestoredDatabase database,
        string script,
        IEnumerable<string> parameters,
        Func<string, CancellationToken, Task> client,
        CancellationToken cancellationToken
    )
    {
        using var handle = database.Folder.Open(out var sockets);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var finished = new TaskCompletionSource();
        var serving = database.Folder.ServeAsync(script, parameters, finished.Task, cancellationToken);
        var querying = client(sockets, stop.Token);
        await Task.WhenAny(serving, querying);
        if (!querying.IsCompletedSuccessfully)
        {
            await Task.WhenAny(serving, Task.Delay(s_lastWords, database.Clock, stop.Token));
        }

        var hasEndedByItself = serving.IsCompleted;
        finished.SetResult();
        await stop.CancelAsync();

        // A server that breaks its protocol can cause any exception.
        await querying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var server = await serving;
        cancellationToken.ThrowIfCancellationRequested();
        if (querying.IsCompletedSuccessfully)
        {
            return server with { ExitCode = 0 };
        }

        // Only a lost connection or an error of the server can be damage.
        var failure = querying.Exception?.InnerException;
        var exitCode = failure is DbException ? 1 : ConfinedLauncher.Failed;
        return hasEndedByItself
            ? server with
            {
                ExitCode = Math.Max(1, server.ExitCode),
            }
            : new HostResult(exitCode, "", $"{server.Error}\nerror: {failure?.Message}");
    }

    /// <summary>Waits until the server listens on a Unix socket.</summary>
    public static async Task<Stream> ConnectAsync(string path, TimeProvider clock, CancellationToken cancellationToken)
    {
        while (true)
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            try
            {
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch (Exception exception) when (exception is SocketException or OperationCanceledException)
            {
                socket.Dispose();
                await Task.Delay(Interval, clock, cancellationToken);
            }
        }
    }

    /// <summary>The rows of all statements of a command, as text. NULL is the empty string.</summary>
    public static async Task<List<string[]>> ReadAsync(DbCommand command, CancellationToken cancellationToken)
    {
        var rows = new List<string[]>();
        var bytes = 0L;
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        do
        {
            while (await reader.ReadAsync(cancellationToken))
            {
                rows.Add([.. Enumerable.Range(0, reader.FieldCount).Select(index => TextOf(reader[index]))]);
                bytes += FieldOverhead + rows[^1].Sum(field => FieldOverhead + (sizeof(char) * (long)field.Length));
                if (bytes > MaxAnswerBytes)
                {
                    throw new IOException("an answer of the server is too large");
                }
            }
        } while (await reader.NextResultAsync(cancellationToken));
        return rows;
    }

    private static string TextOf(object value) => value is byte[] bytes ? Encoding.UTF8.GetString(bytes) : $"{value}";
}
