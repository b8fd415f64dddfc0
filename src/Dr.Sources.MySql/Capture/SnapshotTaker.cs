using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Schemas;
using MySqlConnector;

namespace Dr.Sources.MySql.Capture;

/// <summary>Opens a snapshot's connections and synchronizes them.</summary>
internal sealed class SnapshotTaker(
    MySqlDialer dialer,
    MySqlCaptureOptions options,
    ServerSurvey survey,
    TimeProvider clock
)
{
    // A waiting reader blocks no other client. Shorter than `stallTimeout`.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(45);

    /// <param name="control">Owned by the snapshot on success; on failure, the caller still owns it.</param>
    /// <param name="cancellationToken">Cancelling leaves nothing locked.</param>
    /// <exception cref="Errors.DrException">No snapshot could be taken.</exception>
    public async Task<Snapshot> TakeAsync(
        MySqlSession control,
        IReadOnlyList<SchemaModel> schemas,
        CancellationToken cancellationToken
    )
    {
        var covered = Tables(schemas, table => table is { HoldsRows: true, Transactional: true });
        var uncovered = Tables(schemas, table => table is { HoldsRows: true, Transactional: false });
        var emptiable = survey.Flavour.RefusesEmptied ? [] : covered;
        var strategies = LockStrategy.For(survey, options.Schemas, covered);
        var desync = survey.Galera is null ? null : new GaleraDesync(control, dialer);
        var sessions = new List<MySqlSession>();
        try
        {
            await BoundAsync(control, options.LockTimeout, cancellationToken);
            var connections = strategies[0] == LockStrategy.None ? 1 : options.Connections;
            var readers = await OpenAsync(sessions, connections, cancellationToken);
            var keeper = await OpenAsync(sessions, uncovered.Count > 0 ? 1 : 0, cancellationToken);
            var opener = await OpenAsync(sessions, emptiable.Count > 0 ? 1 : 0, cancellationToken);
            IReadOnlyList<Finding> found = desync is null
                ? []
                : await desync.BeginAsync(survey.Galera!.IsWriter, cancellationToken);
            var all = new SnapshotParticipants(
                control,
                readers,
                keeper.FirstOrDefault(),
                uncovered,
                opener.FirstOrDefault(),
                emptiable
            );
            var (still, strategy, moment) = await HoldAsync(all, strategies, cancellationToken);
            var reading = still.Readers.Concat(still.Lasting);
            await Task.WhenAll(reading.Select(session => BoundAsync(session, s_timeout, cancellationToken)));
            return Of(still, strategy, moment with { Findings = [.. found, .. moment.Findings] }, desync);
        }
        catch
        {
            await Snapshot.EndAfterFailureAsync(desync);
            foreach (var session in sessions)
            {
                await session.DisposeAsync();
            }

            throw;
        }
    }

    private Snapshot Of(SnapshotParticipants still, LockStrategy strategy, Moment moment, GaleraDesync? desync)
    {
        // The control session is needed at the end, and a proxy or firewall may drop idle connections.
        var alive = new KeepAlive(still.Lasting, options.SilenceLimit, clock);
        return new Snapshot(still, new SessionPool(still.Readers, alive), alive, desync)
        {
            Strategy = strategy,
            Moment = moment,
            Uncovered = new UncoveredTables(still.Keeper, alive, options),
            Findings = [.. moment.Findings, .. SurveyFindings.OfLock(strategy, dialer.Endpoint)],
        };
    }

    private static IReadOnlyList<string> Tables(IEnumerable<SchemaModel> schemas, Func<TableModel, bool> which) =>
        [
            .. schemas.SelectMany(schema =>
                schema.Tables.Where(which).Select(table => Sql.Name(schema.Name, table.Name))
            ),
        ];

    // A provider may deny a privilege that it has granted, as Amazon RDS does with the global read lock.
    private async Task<(SnapshotParticipants Still, LockStrategy Strategy, Moment Moment)> HoldAsync(
        SnapshotParticipants all,
        IReadOnlyList<LockStrategy> strategies,
        CancellationToken cancellationToken
    )
    {
        var refusals = new List<Finding>();
        LockStrategy[] ways = [.. strategies];
        LockStrategy? preferred = null;
        for (var next = 0; ; next++)
        {
            if (
                ways[next].StopsEverything
                && ways[next + 1] != LockStrategy.None
                && await LongQueryGuard.IsBusyAsync(all.Control, cancellationToken)
            )
            {
                // All clients would queue behind that statement, whereas table locks wait only for writers.
                preferred = ways[next + 1];
                (ways[next], ways[next + 1]) = (preferred, ways[next]);
            }

            var strategy = ways[next];
            var still = strategy == LockStrategy.None ? all with { Readers = [all.Readers[0]] } : all;
            try
            {
                var taker = new SnapshotSynchronizer(still, strategy, options, survey, clock);
                var moment = await taker.TakeAsync(cancellationToken);
                foreach (var idle in all.Readers.Except(still.Readers))
                {
                    await idle.DisposeAsync();
                }

                return (still, strategy, moment with { Findings = [.. refusals, .. moment.Findings] });
            }
            catch (DatabaseException exception) when (exception.IsDenied && strategy != LockStrategy.None)
            {
                refusals.Add(Refused(strategy, exception));
            }
            catch (DatabaseException exception)
                when (exception.Number is MySqlErrorCode.LockWaitTimeout or MySqlErrorCode.LockDeadlock
                    && strategy == preferred
                )
            {
                // A long write is running. The global lock is tried next, once that statement has ended.
            }
        }
    }

    /// <param name="sessions">Each session is added as soon as it is open.</param>
    /// <returns>The new ones.</returns>
    private async Task<IReadOnlyList<MySqlSession>> OpenAsync(
        List<MySqlSession> sessions,
        int count,
        CancellationToken cancellationToken
    )
    {
        var first = sessions.Count;
        while (sessions.Count < first + count)
        {
            sessions.Add(await dialer.OpenAsync(cancellationToken));
            await BoundAsync(sessions[^1], options.LockTimeout, cancellationToken);
            const string level = "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ";
            await sessions[^1].ExecuteAsync(level, "set the isolation level", cancellationToken);
            if (survey is { KeepsReadTables: true, MayLeaveLog: true })
            {
                await sessions[^1].ExecuteAsync("SET SESSION sql_log_bin = 0", "disable logging", cancellationToken);
            }
        }

        return sessions[first..];
    }

    private Task BoundAsync(MySqlSession session, TimeSpan limit, CancellationToken cancellationToken)
    {
        var seconds = Math.Max(1, (int)limit.TotalSeconds);
        // A locked node applies no write sets, and wsrep_sync_wait would make readers wait for them.
        var apart = survey.Galera is null ? "" : ", SESSION wsrep_sync_wait = 0";
        return session.ExecuteAsync(
            $"SET SESSION lock_wait_timeout = {seconds}{apart}",
            "set the lock timeout",
            cancellationToken
        );
    }

    private Finding Refused(LockStrategy strategy, DatabaseException exception) =>
        new(
            Severity.Notice,
            Codes.Mysql.LockRefused,
            dialer.Endpoint,
            $"refused {strategy.Name} although the account has the privilege, so another lock strategy was used: {exception.Message}",
            "ignore this if the provider reserves that privilege; otherwise check the account's roles"
        );
}
