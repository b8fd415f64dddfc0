using Dr.Sources.MySql.Client;
using MySqlConnector;

namespace Dr.Sources.MySql.Recovery.Loading;

/// <summary>Loads an artifact or builds an index, and retries transient failures. Partial rows are rolled back, or deleted by the next attempt.</summary>
internal sealed class RetryingLoad(
    ConnectionPool sessions,
    ServerRestartWait absence,
    LockWait locks,
    TimeProvider clock
)
{
    private const int Attempts = 4;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    /// <exception cref="DatabaseException">The server returned an error, stayed unreachable, or kept the rows locked.</exception>
    public async Task RunAsync(string schema, Func<MySqlSession, Task> work, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await locks.RunAsync(() => sessions.UseAsync(schema, work, cancellationToken), cancellationToken);
                return;
            }
            catch (DatabaseException exception) when (attempt < Attempts && ServerRestartWait.IsAway(exception))
            {
                await absence.EndAsync(cancellationToken);
                await sessions.DiscardAsync();
            }
            catch (DatabaseException exception) when (attempt < Attempts && Passes(exception))
            {
                await Task.Delay(attempt * s_pause, clock, cancellationToken);
            }
        }
    }

    // Duplicate keys too: an earlier process's commit on a full disk completes once space is freed, and is then in the journal.
    private static bool Passes(DatabaseException exception) =>
        exception.Number is MySqlErrorCode.LockDeadlock or MySqlErrorCode.DuplicateKeyEntry;
}
