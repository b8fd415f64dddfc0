using System.Data.Common;
using Npgsql;
using Quartz;

namespace Dr.Service.Scheduling;

/// <summary>The schedule in the database that several instances share.</summary>
/// <param name="database">Its connection string.</param>
/// <param name="keep">Configures a scheduler to use the database.</param>
/// <param name="makeQueue">Creates the queue's tables in the same database if they are missing.</param>
internal sealed class SharedSchedule(string database, Action<IPersistentStoreBuilder> keep, Action makeQueue)
    : IScheduleTables
{
    // Two instances may start at once, and the second must not drop the tables that the first has just created.
    private const string TakeTurn = "select pg_advisory_xact_lock(hashtext('dr schedule'))";

    private const string ReadPauses = "select coalesce(json_agg(p), '[]')::text from qrtz_paused_trigger_grps p";
    private const string WritePauses = """
        insert into qrtz_paused_trigger_grps
        select * from json_populate_recordset(null::qrtz_paused_trigger_grps, $1::json)
        """;

    // Checks first, because another program may keep its own schedule in the configured database.
    private const string Drop = """
        do $$ begin
            if exists (select from qrtz_job_details where sched_name <> 'dr') then
                raise exception 'another program keeps its schedule there, in tables of an older Quartz';
            end if;
            execute (
                select 'drop table ' || string_agg(oid::regclass::text, ', ') from pg_class
                where relkind = 'r' and relname like 'qrtz%' and pg_table_is_visible(oid)
            );
        end $$
        """;

    /// <summary>Creates the tables. Those of an older release are recreated, because Quartz adds no columns to existing tables.</summary>
    /// <remarks>Pauses are preserved. An instance of the older release keeps working, because the new tables have all its columns.</remarks>
    /// <returns>Why this instance cannot use them; null if it can.</returns>
    public async Task<string?> PrepareAsync(CancellationToken cancellationToken)
    {
        try
        {
            await using var source = NpgsqlDataSource.Create(database);
            await using var connection = await source.OpenConnectionAsync(cancellationToken);
            await using var turn = await connection.BeginTransactionAsync(cancellationToken);
            await using var take = new NpgsqlCommand(TakeTurn, connection);
            await take.ExecuteNonQueryAsync(cancellationToken);
            makeQueue();
            await MakeAsync(source, cancellationToken);
            return null;
        }
        catch (Exception exception) when (exception is SchedulerException or DbException or TimeoutException)
        {
            return exception.GetBaseException().Message;
        }
    }

    public async Task RepairAsync(SchedulerException failure, CancellationToken cancellationToken)
    {
        // Only missing tables and columns need repair. An outage is reported elsewhere and loses no data.
        if (IsOfTables(failure))
        {
            // The result is ignored, because the next poll checks again.
            await PrepareAsync(cancellationToken);
        }
    }

    private async Task MakeAsync(NpgsqlDataSource source, CancellationToken cancellationToken)
    {
        try
        {
            await MakeMissingAsync(cancellationToken);
        }
        catch (SchedulerException exception) when (IsOfTables(exception))
        {
            await using var read = source.CreateCommand(ReadPauses);
            var pauses = await read.ExecuteScalarAsync(cancellationToken);
            await using var drop = source.CreateCommand(Drop);
            await drop.ExecuteNonQueryAsync(cancellationToken);
            await MakeMissingAsync(cancellationToken);
            await using var write = source.CreateCommand(WritePauses);
            write.Parameters.Add(new NpgsqlParameter { Value = pauses });
            await write.ExecuteNonQueryAsync(cancellationToken);
        }
    }

    private async Task MakeMissingAsync(CancellationToken cancellationToken)
    {
        await using var maker = QuartzSchedulerBuilder.Create(quartz => quartz.UsePersistentStore(keep)).Build();
        await maker.GetScheduler(cancellationToken);
    }

    private static bool IsOfTables(SchedulerException failure) =>
        failure.GetBaseException()
            is PostgresException { SqlState: PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.UndefinedColumn };
}
