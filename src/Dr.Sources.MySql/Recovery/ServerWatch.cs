using Dr.Errors;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Client;
using MySqlConnector;

namespace Dr.Sources.MySql.Recovery;

/// <summary>
/// Fails a step that would otherwise hang silently because the server's disk is full, the server is frozen, or its machine is gone.
/// MariaDB shows a full disk in its process list. MySQL 8.0.22 and later show it only in the error log, which few accounts can read,
/// and older versions not at all; there, a stuck commit is the signal.
/// </summary>
/// <param name="action">Must close what it opens: it may still be running after this has thrown.</param>
internal sealed class ServerWatch(IStepAction action, TargetServer server, TimeProvider clock) : IStepAction
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    // An index build may take hours, but the server still answers other queries.
    private static readonly TimeSpan s_longestAnswer = TimeSpan.FromMinutes(5);

    // A table without a key is one transaction, and MySQL copies all of it to the binary log on commit.
    private static readonly TimeSpan s_longestCommit = TimeSpan.FromMinutes(10);

    private SqlRow? _started;
    private long _asked;

    public string Name => action.Name;

    public string? Phase => action.Phase;

    public bool RerunOnResume => action.RerunOnResume;

    /// <exception cref="DrException">The disk is full or the server does not respond. The work is stopped, and uncommitted rows are lost.</exception>
    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var working = action.ExecuteAsync(context, stop.Token);
        var watching = WatchAsync(stop.Token);
        if (await Task.WhenAny(working, watching) == watching && watching.IsCompletedSuccessfully)
        {
            // Wait only briefly: the server may ignore the cancellation until the problem is fixed.
            var ending = Task.WhenAll(stop.CancelAsync(), working);
            await Task.WhenAny(ending, Task.Delay(s_timeout, clock, CancellationToken.None));
            throw await watching;
        }

        try
        {
            return await working;
        }
        finally
        {
            await stop.CancelAsync();
        }
    }

    /// <returns>The failure. Connection errors are left for the step itself to report.</returns>
    private async Task<DrException> WatchAsync(CancellationToken cancellationToken)
    {
        var looking = InspectAsync(cancellationToken);
        while (!looking.IsCompletedSuccessfully)
        {
            if (Volatile.Read(ref _asked) is not 0 and var asked && clock.GetElapsedTime(asked) > s_longestAnswer)
            {
                return new DrException(
                    ErrorCode.Failed,
                    $"the server is not responding: it has not answered for {s_longestAnswer.TotalMinutes:0} minutes",
                    "check the server's machine, disk and error log"
                );
            }

            await await Task.WhenAny(looking, Task.Delay(s_interval, clock, cancellationToken));
        }

        return new DrException(
            ErrorCode.Failed,
            await looking,
            "free space for the server's data directory and binary log"
        );
    }

    /// <summary>Completes when the disk is full, with a message that says how that was detected.</summary>
    private async Task<string> InspectAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await using var session = await server.OpenAsync(cancellationToken);
                return await InspectAsync(session, cancellationToken);
            }
            catch (DatabaseException)
            {
                // The server may accept connections again soon, and its disk may then be full.
                await Task.Delay(s_interval, clock, cancellationToken);
            }
        }
    }

    private async Task<string> InspectAsync(MySqlSession session, CancellationToken cancellationToken)
    {
        _started ??= (await AskAsync(session, "SELECT CAST(NOW(6) AS CHAR) AS now, USER() AS me", cancellationToken))[
            0
        ];
        var question = session.Flavour.IsMariaDb
            ? "SELECT 1 FROM information_schema.PROCESSLIST WHERE STATE LIKE 'Waiting for someone to free space%'"
            : $"SELECT 1 FROM performance_schema.error_log WHERE LOGGED > {Sql.Text(_started.Text("now"))} AND DATA LIKE 'Disk is full writing%' LIMIT 1";
        var committing = (string?)null;
        var poll = new Poll(clock, s_longestCommit, s_interval);
        while (committing is null || !poll.IsOver)
        {
            await poll.PauseAsync(cancellationToken);
            if (await AskAsync(session, question, cancellationToken) is [_, ..])
            {
                return "the server's disk is full: it is waiting for free space";
            }

            var oldest = session.Flavour.IsMariaDb ? null : await OldestCommitAsync(session, cancellationToken);
            if (oldest != committing)
            {
                committing = oldest;
                poll.Restart();
            }
        }

        return $"a commit has been running for {s_longestCommit.TotalMinutes:0} minutes: it seems that the server's disk is full";
    }

    /// <summary>The session of this account that has been committing for longest.</summary>
    /// <remarks>
    /// Only commits older than the poll interval count, so the same session in two polls is running the same statement. SHOW PROCESSLIST is
    /// the only session list that every MySQL version has and that works while a session writes characters outside utf8mb3.
    /// </remarks>
    private async Task<string?> OldestCommitAsync(MySqlSession session, CancellationToken cancellationToken) =>
        (await AskAsync(session, "SHOW PROCESSLIST", cancellationToken))
            .Where(other => _started!.Text("me").StartsWith($"{other.Text("User")}@", StringComparison.Ordinal))
            .Where(other => other.Number("Time") > s_interval.TotalSeconds && IsCommitting(other))
            .MaxBy(other => other.Number("Time"))
            ?.Text("Id");

    private static bool IsCommitting(SqlRow session) =>
        session.Text("Info").Equals("COMMIT", StringComparison.OrdinalIgnoreCase)
        || session.Text("State") == "waiting for handler commit";

    private async Task<IReadOnlyList<SqlRow>> AskAsync(
        MySqlSession session,
        string question,
        CancellationToken cancellationToken
    )
    {
        Volatile.Write(ref _asked, clock.GetTimestamp());
        try
        {
            return await session.RowsAsync(question, "check the server's health", cancellationToken);
        }
        catch (DatabaseException exception) when (exception.IsDenied || exception.Number == MySqlErrorCode.NoSuchTable)
        {
            // Not every server or account has this information, but any answer shows that the server is responsive.
            return [];
        }
        finally
        {
            Volatile.Write(ref _asked, 0);
        }
    }
}
