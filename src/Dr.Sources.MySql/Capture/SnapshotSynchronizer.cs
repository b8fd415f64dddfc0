using Dr.Findings;
using Dr.Infrastructure.Retrying;
using Dr.Sources.MySql.Client;
using MySqlConnector;

namespace Dr.Sources.MySql.Capture;

/// <summary>Locks a server just long enough for all readers to start their transactions.</summary>
internal sealed class SnapshotSynchronizer(
    SnapshotParticipants still,
    LockStrategy strategy,
    MySqlCaptureOptions options,
    ServerSurvey survey,
    TimeProvider clock
)
{
    private const string Attempted = "take the snapshot lock";
    private const string GoOn = "release the snapshot lock";
    private const string Rollback = "ROLLBACK";
    private const int MaxAttempts = 4;

    /// <exception cref="Errors.SourceUnavailableException">A long statement would block the lock.</exception>
    /// <exception cref="DatabaseException">The lock timed out or was denied, or the server failed.</exception>
    public Task<Moment> TakeAsync(CancellationToken cancellationToken) =>
        Retry.RunAsync(() => LockedAsync(cancellationToken), DelayAfter, clock, cancellationToken);

    // The session that blocked the lock may finish soon. During the delay, no writer queues behind Dr's lock request.
    private static TimeSpan? DelayAfter(FailedAttempt failed) =>
        failed.Error is DatabaseException { Number: MySqlErrorCode.LockWaitTimeout or MySqlErrorCode.LockDeadlock }
        && failed.Number < MaxAttempts
            ? TimeSpan.FromSeconds(failed.Number)
            : null;

    private async Task<Moment> LockedAsync(CancellationToken cancellationToken)
    {
        if (strategy.StopsEverything)
        {
            await LongQueryGuard.AwaitQuietAsync(still.Control, options, clock, cancellationToken);
        }

        var startedAt = clock.GetTimestamp();
        try
        {
            await SilenceLimit.SetAsync(still.Control, options.SilenceLimit, cancellationToken);
            foreach (var statement in strategy.Before)
            {
                await still.Control.ExecuteAsync(statement, Attempted, cancellationToken);
            }

            if (!strategy.IsGlobal)
            {
                await KeepUncoveredAsync(cancellationToken);
            }

            // A Galera node is already paused from the preceding stage.
            startedAt = survey.Galera is null ? clock.GetTimestamp() : startedAt;
            await RunAsync(still.Control, strategy.Lock, Attempted, cancellationToken);
            var moment = await AllBeginAsync(cancellationToken);
            var isKept = strategy.StopsEverything && await KeepDefinitionsAsync(cancellationToken);

            // This fails if the server has closed the session. The lock was then released early, and the snapshot is not consistent.
            await RunAsync(still.Control, strategy.Release, GoOn, CancellationToken.None);
            moment = moment with { Locked = strategy.Lock is null ? TimeSpan.Zero : clock.GetElapsedTime(startedAt) };

            // Only after the release: DDL may wait for the locked tables while this waits for the DDL, and MySQL releases this lock with them.
            isKept = isKept || (!strategy.StopsEverything && await KeepDefinitionsAsync(cancellationToken));
            return isKept ? moment : await WithoutDefinitionsAsync(moment, cancellationToken);
        }
        catch
        {
            await GiveUpAsync(still.Control, strategy.Release);
            await GiveUpAsync(still.Keeper, LockStrategy.UnlockTables);
            // A client that waits for a table opened by one of these sessions would block the next attempt.
            await GiveUpAsync(still.Opener, Rollback);
            await Task.WhenAll(still.Readers.Select(reader => GiveUpAsync(reader, Rollback)));
            throw;
        }
    }

    private static async Task RunAsync(
        MySqlSession? session,
        string? statement,
        string attempted,
        CancellationToken cancellationToken
    )
    {
        if (session is not null && statement is not null)
        {
            await session.ExecuteAsync(statement, attempted, cancellationToken);
        }
    }

    private static async Task GiveUpAsync(MySqlSession? session, string? release)
    {
        try
        {
            await RunAsync(session, release, GoOn, CancellationToken.None);
        }
        catch (DatabaseException)
        {
            // Report the original failure. A lock that was never taken cannot be released, and one that was ends with its connection.
        }
    }

    private async Task<Moment> AllBeginAsync(CancellationToken cancellationToken)
    {
        // DDL waits for the opener and blocks every session that has not opened the table yet. Open the tables before the savepoint,
        // because a reader releases those that it opens after it.
        string[] statements =
        [
            "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY",
            .. still.Emptiable.Select(Open),
            $"SAVEPOINT {SessionPool.Savepoint}",
        ];
        var begin = string.Join("; ", statements);
        await KeepFilledAsync(cancellationToken);
        await Task.WhenAll(still.Readers.Select(reader => reader.ExecuteAsync(begin, "begin", cancellationToken)));
        var at = clock.GetUtcNow();
        if (strategy.IsGlobal)
        {
            await KeepUncoveredAsync(cancellationToken);
        }

        // Writes to the captured schemas are blocked, so this is their position even if the server commits other changes.
        var (position, unknown) = strategy.Lock is null
            ? (null, null)
            : await PositionReader.ReadAsync(still.Control, survey, cancellationToken);
        return new Moment(at, position, TimeSpan.Zero, unknown is null ? [] : [unknown]);
    }

    // A table that is open in a transaction cannot be truncated. This runs before the readers start, because a table truncated in
    // between would also appear empty.
    private async Task KeepFilledAsync(CancellationToken cancellationToken)
    {
        if (still.Opener is { } opener)
        {
            var limit = options.ReaderSilenceLimit;
            await Task.WhenAll(still.Readers.Select(reader => SilenceLimit.SetAsync(reader, limit, cancellationToken)));
            await SilenceLimit.SetAsync(opener, options.SilenceLimit, cancellationToken);
            await opener.ExecuteAsync("START TRANSACTION", "begin", cancellationToken);
            await opener.AnswersAsync(
                [.. still.Emptiable.Select(Open)],
                index => $"keep {still.Emptiable[index]} from being emptied",
                cancellationToken
            );
        }
    }

    private static string Open(string table) => $"SELECT 1 FROM {table} LIMIT 0";

    // Non-transactional tables have no snapshot, so they must not change until they are read. Lock them after a global lock, which waits
    // for every locked table, and before any other lock. Never lock them from two sessions: waiting writers would block the second.
    private async Task KeepUncoveredAsync(CancellationToken cancellationToken)
    {
        if (still.Keeper is { } keeper)
        {
            await SilenceLimit.SetAsync(keeper, options.SilenceLimit, cancellationToken);
            var locks = LockStrategy.ReadOnly(still.Uncovered);
            await keeper.ExecuteAsync(locks, "lock the tables without transactions", cancellationToken);
        }
    }

    /// <returns>Whether DDL is blocked until the control session ends. Not every server and account allows this.</returns>
    private async Task<bool> KeepDefinitionsAsync(CancellationToken cancellationToken)
    {
        if (!survey.Flavour.HasInstanceLock)
        {
            return false;
        }

        try
        {
            const string attempted = "block DDL";
            await still.Control.ExecuteAsync("LOCK INSTANCE FOR BACKUP", attempted, cancellationToken);
            return true;
        }
        catch (DatabaseException exception) when (exception.IsDenied)
        {
            return false;
        }
    }

    private async Task<Moment> WithoutDefinitionsAsync(Moment moment, CancellationToken cancellationToken)
    {
        await SilenceLimit.LiftAsync(still.Control, cancellationToken);
        return survey.Flavour.HasInstanceLock
            ? moment with
            {
                Findings = [.. moment.Findings, NoInstanceLock()],
            }
            : moment;
    }

    private Finding NoInstanceLock() =>
        new(
            Severity.Notice,
            Codes.Mysql.NoInstanceLock,
            still.Control.Endpoint,
            "the account may not block DDL, so DDL during the backup fails the run. If two tables with the same definition swap "
                + "names, Dr cannot detect it, and the point may have the rows of one under the name of the other",
            "GRANT BACKUP_ADMIN ON *.*"
        );
}
