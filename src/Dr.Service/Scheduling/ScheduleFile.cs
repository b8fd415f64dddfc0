using Dr.Findings;
using Dr.Service.Alerts;
using Dr.Service.Logging;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Quartz;

namespace Dr.Service.Scheduling;

/// <summary>
/// Checks the schedule file before it is used. A damaged or incompatible file is moved aside. The service does not depend on it:
/// times come from dr.yaml, and due jobs from the store.
/// </summary>
/// <param name="keep">Configures a scheduler to use the file.</param>
internal sealed class ScheduleFile(
    string path,
    Action<IPersistentStoreBuilder> keep,
    AlertDispatcher alerts,
    ILogger<ScheduleFile> log
) : IHostedService, IScheduleTables
{
    private const int NoSuchColumn = 1; // SQLITE_ERROR
    private const int Corrupt = 11; // SQLITE_CORRUPT
    private const int Full = 13; // SQLITE_FULL
    private const int NotADatabase = 26; // SQLITE_NOTADB

    /// <summary>Why the file is not writable, such as a full disk or a wrong owner. Null if it is writable or only damaged.</summary>
    public static string? WhyUnwritable(string path)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            // For a damaged file on an unwritable disk SQLite reports only the damage, and moving the file aside would then fail.
            File.Create($"{path}.trial", 1, FileOptions.DeleteOnClose).Dispose();
            using var connection = Open(path);
            connection.Open();
            using var trial = connection.CreateCommand();
            // A full disk may still accept a few bytes.
            trial.CommandText =
                "create table if not exists dr_trial (bytes blob); insert into dr_trial values (zeroblob(262144)); drop table dr_trial";
            trial.ExecuteNonQuery();
            return null;
        }
        catch (SqliteException exception)
        {
            return IsDamage(exception) ? null : exception.Message;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var why = await WhyDamagedAsync(cancellationToken) ?? await WhyRefusedAsync(cancellationToken);
        if (why is not null)
        {
            var aside = $"{path}.damaged";
            File.Move(path, aside, overwrite: true);
            // Otherwise SQLite would replay these into the new file.
            File.Delete($"{path}-wal");
            File.Delete($"{path}-shm");
            File.Delete($"{path}-journal");
            log.ScheduleDamaged(path, why, aside);
            alerts.Found(Pauses.Lost("could not be used"));
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task RepairAsync(SchedulerException failure, CancellationToken cancellationToken)
    {
        if (WhyUnwritable(path) is not { } why)
        {
            await StartAsync(cancellationToken);
        }
        // A full disk is reported elsewhere, and recovery from it needs no restart.
        else if (failure.GetBaseException() is not SqliteException { SqliteErrorCode: Full })
        {
            alerts.Found(Unusable(why));
        }
    }

    private async Task<string?> WhyDamagedAsync(CancellationToken cancellationToken)
    {
        await using var connection = Open(path);
        try
        {
            await connection.OpenAsync(cancellationToken);
            await using var question = connection.CreateCommand();
            question.CommandText = "PRAGMA quick_check(1)";
            return await question.ExecuteScalarAsync(cancellationToken) is string answer and not "ok" ? answer : null;
        }
        catch (SqliteException exception)
        {
            // The scheduler reports all other errors itself.
            return IsDamage(exception) ? exception.Message : null;
        }
    }

    // Only Quartz knows which columns its version needs, and it would stop the service if one were missing.
    private async Task<string?> WhyRefusedAsync(CancellationToken cancellationToken)
    {
        await using var trial = QuartzSchedulerBuilder.Create(quartz => quartz.UsePersistentStore(keep)).Build();
        try
        {
            await trial.GetScheduler(cancellationToken);
            return null;
        }
        catch (SchedulerException exception)
        {
            // A briefly locked file, or a check interrupted by shutdown, is not damage. The scheduler reports all other errors itself.
            return
                exception.GetBaseException() is SqliteException { SqliteErrorCode: NoSuchColumn }
                && !cancellationToken.IsCancellationRequested
                ? "its tables are those of another version"
                : null;
        }
    }

    private Alert Unusable(string why) =>
        new(
            Severity.Warning,
            Codes.Work.DatabaseAway,
            "",
            $"the schedule in {path} cannot be used, so scheduled checks do not run: {why}",
            "fix the owner of the file and its directory; Dr then recovers automatically"
        );

    private static SqliteConnection Open(string path) =>
        new(new SqliteConnectionStringBuilder { DataSource = path, Pooling = false }.ToString());

    private static bool IsDamage(SqliteException exception) => exception.SqliteErrorCode is Corrupt or NotADatabase;
}
