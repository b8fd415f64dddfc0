using System.Data.Common;
using System.Text.Json;
using Dr.Findings;
using Dr.Json;
using Npgsql;

namespace Dr.Service.Alerts;

/// <summary>Alert state in the shared database. The instance that holds the lock sends the alerts of all instances.</summary>
/// <remarks>The lock belongs to a transaction, so it is released however its holder ends.</remarks>
internal sealed class DatabaseAlertStateStore(string database) : IAlertStateStore
{
    // "dralerts": an arbitrary advisory lock id that must be unique in the database.
    private const long Turn = 0x6472_616C_6572_7473;

    private AlertState _last = new();
    private bool _isBehind;

    public Alert? Problem { get; private set; }

    public async Task<AlertState?> ChangeAsync(
        Func<AlertState, Task<AlertState>> change,
        CancellationToken cancellationToken
    )
    {
        var isReported = false;
        try
        {
            await using var connection = new NpgsqlConnection(database);
            await connection.OpenAsync(cancellationToken);
            await using var turn = await connection.BeginTransactionAsync(cancellationToken);
            await TakeAsync(connection, cancellationToken);
            await MakeAsync(connection, cancellationToken);
            var before = await ReadAsync(connection, cancellationToken);
            _last = await change(_isBehind ? Joined(before) : before);
            // Until the state is written, the next cycle must merge it, even if the service stops right now.
            (isReported, _isBehind) = (true, true);
            await WriteAsync(connection, _last, cancellationToken);
            await turn.CommitAsync(cancellationToken);
            (_isBehind, Problem) = (false, null);
        }
        catch (PostgresException exception) when (exception.SqlState == PostgresErrorCodes.LockNotAvailable)
        {
            return null;
        }
        // Without the database each instance sends its own alerts, including this failure. A duplicate is better than a lost alert.
        catch (Exception exception) when (exception is DbException or TimeoutException)
        {
            _last = isReported ? _last : await change(_last);
            (_isBehind, Problem) = (true, Away(exception));
        }

        return _last;
    }

    // Merges the state from the outage with what other instances have written since.
    private AlertState Joined(AlertState memory) =>
        memory with
        {
            Seen = memory.Seen.Joined(_last.Seen, seen => seen.At),
            Outages = memory.Outages.Joined(_last.Outages, outage => outage.Ended ?? outage.Started),
            Done = memory.Done.Joined(_last.Done, at => at),
            Open = memory.Open.Joined(_last.Open, open => open.Since),
            GoodSince = memory.GoodSince ?? _last.GoodSince,
        };

    // The lock holder may be waiting for a slow mail server, so lock_timeout is below Npgsql's command timeout.
    // Without the idle timeout, an instance that lost power would hold the lock for hours, until the connection times out.
    private static async Task TakeAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await using var wait = new NpgsqlCommand(
            "set local lock_timeout = '20s'; set local idle_in_transaction_session_timeout = '3min'",
            connection
        );
        await wait.ExecuteNonQueryAsync(cancellationToken);
        await using var take = new NpgsqlCommand("select pg_advisory_xact_lock($1)", connection)
        {
            Parameters = { new() { Value = Turn } },
        };
        await take.ExecuteNonQueryAsync(cancellationToken);
    }

    /// <summary>Creates the table and tests writing. A database that rejects writes may still answer while its queue is stalled.</summary>
    /// <param name="connection">Must be in a transaction.</param>
    /// <exception cref="PostgresException">The database is full or read-only, as a standby is.</exception>
    public static async Task MakeAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        // A query that exceeds work_mem spills to disk, which tests for free space.
        await using var little = new NpgsqlCommand("set local work_mem = '64kB'", connection);
        await little.ExecuteNonQueryAsync(cancellationToken);
        await using var much = new NpgsqlCommand("select count(*) from generate_series(1, 50000)", connection);
        await much.ExecuteNonQueryAsync(cancellationToken);
        // A read-only database rejects this even if the table exists.
        await using var make = new NpgsqlCommand(
            "create table if not exists dr_alerts (memory text not null)",
            connection
        );
        await make.ExecuteNonQueryAsync(cancellationToken);
    }

    private static async Task<AlertState> ReadAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await using var read = new NpgsqlCommand("select memory from dr_alerts", connection);
        try
        {
            return await read.ExecuteScalarAsync(cancellationToken) is string text
                ? JsonSerializer.Deserialize<AlertState>(text, DrJson.Options)!
                : new AlertState();
        }
        catch (JsonException)
        {
            // Another release wrote the state. At worst, an alert is sent twice.
            return new AlertState();
        }
    }

    private static async Task WriteAsync(
        NpgsqlConnection connection,
        AlertState memory,
        CancellationToken cancellationToken
    )
    {
        await using var forget = new NpgsqlCommand("delete from dr_alerts", connection);
        await forget.ExecuteNonQueryAsync(cancellationToken);
        await using var write = new NpgsqlCommand("insert into dr_alerts values ($1)", connection)
        {
            Parameters = { new() { Value = JsonSerializer.Serialize(memory, DrJson.Options) } },
        };
        await write.ExecuteNonQueryAsync(cancellationToken);
    }

    private static Alert Away(Exception exception) =>
        new(
            Severity.Critical,
            Codes.Work.DatabaseAway,
            "",
            $"the database of service.database is unavailable, so each instance works alone, and scheduled checks may not run: {exception.GetBaseException().Message}",
            "start the database or free space on its disk; Dr then recovers automatically"
        );
}
