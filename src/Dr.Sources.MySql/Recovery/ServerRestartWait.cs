using Dr.Sources.MySql.Client;
using MySqlConnector;

namespace Dr.Sources.MySql.Recovery;

/// <summary>Waits for an unreachable server. A restarted server is available within minutes, with all its committed data.</summary>
internal sealed class ServerRestartWait(TargetServer server, Action<string> report, TimeProvider clock)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(3);
    private int _count;

    /// <summary>How often the server has been found unreachable.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Waits until the server accepts a login.</summary>
    /// <exception cref="DatabaseException">It stayed unreachable for three minutes, or rejected the login.</exception>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        var isFirst = Interlocked.Increment(ref _count) == 1;
        var poll = new Poll(clock, s_timeout);
        for (var isReported = !isFirst; ; isReported = true)
        {
            try
            {
                await using var session = await server.OpenAsync(cancellationToken);
                await RefuseJoiningAsync(session, cancellationToken);
                return;
            }
            catch (DatabaseException exception) when (IsAway(exception))
            {
                if (poll.IsOver)
                {
                    throw StaysAway(exception);
                }

                if (!isReported)
                {
                    report($"waiting for the server: {exception.Message}");
                }

                await poll.PauseAsync(cancellationToken);
            }
        }
    }

    /// <summary>Whether waiting may help. A Galera node that is still joining returns "unknown command".</summary>
    public static bool IsAway(DatabaseException exception) =>
        exception.IsLost || exception.Number == MySqlErrorCode.UnknownCommand;

    // A joining node accepts logins, and rejects only statements that read a table.
    private static async Task RefuseJoiningAsync(MySqlSession session, CancellationToken cancellationToken)
    {
        const string asking = "check whether the node has joined its cluster";
        var variables = await session.VariablesAsync(["wsrep_on"], cancellationToken);
        var ready = await session.FirstAsync("SHOW GLOBAL STATUS LIKE 'wsrep_ready'", asking, cancellationToken);
        if (variables.GetValueOrDefault("wsrep_on") == "ON" && ready?["Value"] != "ON")
        {
            throw new DatabaseException(
                MySqlErrorCode.UnknownCommand,
                $"{session.Endpoint} has not joined its Galera cluster yet",
                "wait until wsrep_ready is ON"
            );
        }
    }

    private static DatabaseException StaysAway(DatabaseException last) =>
        new(
            last.Number,
            $"the server has been unreachable for {s_timeout.TotalMinutes:0} minutes: {last.Message}",
            "check the server's error log and start it, then resume this run",
            last
        );
}
