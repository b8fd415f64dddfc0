using Dr.Errors;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Capture;

/// <summary>
/// Avoids requesting a lock that would wait, because all writers queue behind it. Even an abandoned request has flushed the tables, so
/// clients that need one of them wait until the last statement that reads it has ended.
/// </summary>
internal static class LongQueryGuard
{
    private const string Replication = "system user";

    // Servers report whole seconds. Most statements finish within one; the others may run for a long time.
    private const long Slow = 1;
    private static readonly string[] s_busy = ["Query", "Execute", "Fetch", "Long Data", "Field List"];

    /// <summary>Whether a statement has been running for a second or more.</summary>
    public static async Task<bool> IsBusyAsync(MySqlSession session, CancellationToken cancellationToken) =>
        (await SlowestAsync(session, cancellationToken))?.Number("Time") >= Slow;

    /// <summary>Waits, for a limited time, until no slow statement is running.</summary>
    /// <exception cref="SourceUnavailableException">A statement has run for too long. Its text is omitted: it may contain secrets.</exception>
    public static async Task AwaitQuietAsync(
        MySqlSession session,
        MySqlCaptureOptions options,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var poll = new Poll(clock, options.LongestQuery);
        while (await SlowestAsync(session, cancellationToken) is { } slowest)
        {
            var seconds = slowest.Number("Time") ?? 0;
            if (seconds > options.LongestQuery.TotalSeconds)
            {
                throw Refusal(session, slowest);
            }

            // The time limit is for servers that always have a slow statement, but never one that is too long.
            if (seconds < Slow || !await poll.NextAsync(cancellationToken))
            {
                return;
            }
        }
    }

    private static async Task<SqlRow?> SlowestAsync(MySqlSession session, CancellationToken cancellationToken)
    {
        var rows = await session.RowsAsync("SHOW PROCESSLIST", "list running statements", cancellationToken);
        return rows.Where(row => row.Number("Id") != session.Id && s_busy.Contains(row.Text("Command")))
            // Idle replication threads report their idle time as query time.
            .Where(row => !string.IsNullOrEmpty(row["Info"]))
            .MaxBy(row => row.Number("Time"));
    }

    private static SourceUnavailableException Refusal(MySqlSession session, SqlRow slow) =>
        new(
            $"will not lock {session.Endpoint}: statement {slow.Text("Id")} of {slow.Text("User")} has run for "
                + $"{slow.Text("Time")} s, and everything would wait behind the lock until it ends",
            slow.Text("User") == Replication
                ? "wait for it, or capture another server: this replica is applying a change from its source"
                : $"wait for it or end it with KILL {slow.Text("Id")}, or raise longestQuery"
        );
}
