using System.Data.Common;
using Npgsql;
using Quartz;

namespace Dr.Service.Scheduling;

/// <summary>The schedule in the database that several instances share.</summary>
/// <param name="database">Its connection string.</param>
/// <param name="keep">Has a scheduler keep its tables there.</param>
/// <param name="makeQueue">Makes the tables of the queue, which lie there too, unless they are there.</param>
internal sealed class SharedSchedule(string database, Action<IPersistentStoreBuilder> keep, Action makeQueue)
    : IScheduleTables
{
    // why: two instances may start at once, and the second one must not drop what the first one has just made
    private const string TakeTurn = "select pg_advisory_xact_lock(hashtext('dr schedule'))";

    private const string ReadPauses = "select coalesce(json_agg(p), '[]')::text from qrtz_paused_trigger_grps p";
    private const string WritePauses = """
        insert into qrtz_paused_trigger_grps
        select * from json_populate_recordset(null::qrtz_paused_trigger_grps, $1::json)
        """;

    // why not without a look: somebody may have named a database in which another program keeps its own schedule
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

    /// <summary>Makes the tables, anew where they are of an older release: Quartz adds no column to a table that is there.</summary>
    /// <remarks>Pauses stay, and an instance of that release goes on with the new tables: they have all that it knows.</remarks>
    /// <returns>Why this instance cannot use them; null where it can.</returns>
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

    public async Task MendAsync(SchedulerException failure, CancellationToken cancellationToken)
    {
        // why nothing else: a database that is away is told by others, and comes back with all that it knew
        if (IsOfTables(failure))
        {
            // why its answer counts for nothing: the next look sees what is there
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
