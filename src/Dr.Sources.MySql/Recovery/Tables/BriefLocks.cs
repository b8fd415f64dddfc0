using Dr.Errors;
using Dr.Infrastructure.Retrying;
using Dr.Sources.MySql.Client;
using MySqlConnector;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>
/// Changes tables that are in use. All queries on a table queue behind a statement that waits for its lock, so each attempt waits
/// for one second only.
/// </summary>
internal sealed class BriefLocks(MySqlSession session, Action<string> report, TimeProvider clock)
{
    private const string Transactions = """
        SELECT CONCAT('session ', p.ID, ' of ', p.USER, '@', p.HOST, ', in a transaction for ', TIMESTAMPDIFF(SECOND, t.trx_started, CONVERT_TZ(NOW(), '+00:00', 'SYSTEM')), ' s')
        FROM information_schema.INNODB_TRX t JOIN information_schema.PROCESSLIST p ON p.ID = t.trx_mysql_thread_id
        WHERE p.ID <> CONNECTION_ID() ORDER BY t.trx_started LIMIT 3
        """;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    /// <param name="tables">Each as its schema and its name.</param>
    /// <param name="state">What is true if it gives up.</param>
    /// <param name="work">Is repeated from its start after each timeout.</param>
    /// <exception cref="DrException">It failed, or the locks were not released in time.</exception>
    public async Task RunAsync(
        IEnumerable<(string Schema, string Name)> tables,
        TimeSpan limit,
        string state,
        Func<Task> work,
        CancellationToken cancellationToken
    )
    {
        await session.ExecuteAsync(
            "SET SESSION lock_wait_timeout = 1, innodb_lock_wait_timeout = 1",
            "limit the wait for locks",
            cancellationToken
        );
        try
        {
            await Retry.RunAsync(
                async () =>
                {
                    await work();
                    return true;
                },
                failed => DelayAfter(failed, limit),
                clock,
                cancellationToken
            );
        }
        catch (DatabaseException exception) when (IsTimeout(exception))
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot lock the tables on {session.Endpoint}, which are in use by {await FindHoldersAsync(tables, cancellationToken)}; {state}",
                "end that transaction, for example with KILL and the number of its session"
            );
        }
    }

    public static bool IsTimeout(Exception exception) =>
        exception is DatabaseException { Number: MySqlErrorCode.LockWaitTimeout or MySqlErrorCode.LockDeadlock };

    private TimeSpan? DelayAfter(FailedAttempt failed, TimeSpan limit)
    {
        if (!IsTimeout(failed.Error) || failed.Elapsed >= limit)
        {
            return null;
        }

        if (failed.Number == 1)
        {
            report("waiting for another session's transaction");
        }

        return s_pause;
    }

    // MariaDB records no metadata locks by default. The oldest transactions are then the likely holders.
    private async Task<string> FindHoldersAsync(
        IEnumerable<(string Schema, string Name)> tables,
        CancellationToken cancellationToken
    )
    {
        var holders = $"""
            SELECT DISTINCT CONCAT('session ', PROCESSLIST_ID, ' of ', PROCESSLIST_USER, '@', PROCESSLIST_HOST)
            FROM performance_schema.metadata_locks JOIN performance_schema.threads ON THREAD_ID = OWNER_THREAD_ID
            WHERE LOCK_STATUS = 'GRANTED' AND PROCESSLIST_ID <> CONNECTION_ID()
              AND CAST(CONCAT(OBJECT_SCHEMA, '.', OBJECT_NAME) AS BINARY) IN ({Sql.Texts(
                tables.Select(table => $"{table.Schema}.{table.Name}")
            )}) LIMIT 5
            """;
        foreach (var query in new[] { holders, Transactions })
        {
            try
            {
                if (await session.RowsAsync(query, "find who holds the lock", cancellationToken) is [_, ..] rows)
                {
                    return string.Join(" or ", rows.Select(row => row.Values[0]));
                }
            }
            catch (DatabaseException exception) when (!exception.IsLost)
            {
                // The server lacks the table, or the account the privilege.
            }
        }

        return "a session that this account cannot see, or that has run LOCK TABLES";
    }
}
