using System.Data.Common;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Alerts;
using Dr.Service.Queues;
using Dr.Service.Scheduling;
using Npgsql;

namespace Dr.Service.Hosting;

/// <summary>The database that several instances share.</summary>
internal static class SharedDatabase
{
    // The scheduler and queue libraries stop the service if a privilege is missing. Restoring the database as another user drops all of them.
    private const string Lacking = """
        select 'write ' || oid::regclass::text from pg_class
        where relkind = 'r' and not has_table_privilege(oid, 'insert')
        and (relnamespace = to_regnamespace($1) or (relname like 'qrtz%' and pg_table_is_visible(oid)))
        union all
        select 'create schemas'
        where to_regnamespace($1) is null and not has_database_privilege(current_database(), 'create')
        limit 1
        """;

    /// <returns>The connection string; null for a single instance.</returns>
    /// <exception cref="KeyException">It cannot be read.</exception>
    /// <exception cref="DrException">It is invalid.</exception>
    public static string? ReadConnection(DrConfiguration configuration, ProgramEnvironment environment)
    {
        if (configuration.Service.Database is not { } reference)
        {
            return null;
        }

        var text = reference.ReadText("the connection string of the shared database", environment.Variable).Trim();
        try
        {
            using var connection = new NpgsqlConnection(text);
            // Npgsql accepts an empty string and fails only on opening the connection.
            if (text.Length > 0)
            {
                return text;
            }
        }
        catch (Exception exception) when (exception is ArgumentException or NotSupportedException)
        {
            // Npgsql's message may quote part of the string, including the password.
        }

        throw new DrException(
            ErrorCode.Usage,
            $"service.database: {reference} does not contain a PostgreSQL connection string",
            "write for example Host=db.example.org;Database=dr;Username=dr;Password=…"
        );
    }

    /// <returns>Why the database is unusable: unreachable, full, read-only or access denied. Null if it works or none is configured.</returns>
    /// <exception cref="DrException">As <see cref="ReadConnection"/>.</exception>
    public static async Task<string?> WhyAwayAsync(
        DrConfiguration configuration,
        ProgramEnvironment environment,
        CancellationToken cancellationToken
    )
    {
        if (ReadConnection(configuration, environment) is not { } text)
        {
            return null;
        }

        // No pooling: a stale connection from before an outage would make the outage seem to continue.
        var alone = new NpgsqlConnectionStringBuilder(text) { Pooling = false };
        try
        {
            await using var connection = new NpgsqlConnection(alone.ConnectionString);
            await connection.OpenAsync(cancellationToken);
            await using var trial = await connection.BeginTransactionAsync(cancellationToken);
            await DatabaseAlertStateStore.MakeAsync(connection, cancellationToken);
            await using var question = new NpgsqlCommand(Lacking, connection)
            {
                Parameters = { new() { Value = QueueServices.Schema } },
            };
            return await question.ExecuteScalarAsync(cancellationToken) is string right
                ? $"the account may not {right}"
                : null;
        }
        catch (Exception exception) when (exception is DbException or TimeoutException)
        {
            // "Name or service not known" does not include the host.
            return $"{alone.Host}: {exception.Message}";
        }
    }

    /// <summary>Creates the scheduler and queue tables.</summary>
    /// <returns>Why the instance must work alone; null if the database works or none is configured.</returns>
    /// <exception cref="DrException">As <see cref="ReadConnection"/>.</exception>
    public static async Task<string?> PrepareAsync(
        DrConfiguration configuration,
        ProgramEnvironment environment,
        CancellationToken cancellationToken
    ) =>
        ReadConnection(configuration, environment) is { } database
            ? await WhyAwayAsync(configuration, environment, cancellationToken)
                ?? await SchedulingServices.Shared(configuration, database).PrepareAsync(cancellationToken)
            : null;

    /// <summary>Checks the database of a new configuration before the running host is stopped for it.</summary>
    /// <exception cref="DrException">As <see cref="ReadConnection"/>, or the database is not writable.</exception>
    public static async Task RefuseAwayAsync(
        DrConfiguration configuration,
        ProgramEnvironment environment,
        CancellationToken cancellationToken
    )
    {
        if (await WhyAwayAsync(configuration, environment, cancellationToken) is { } why)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot write into the database of {configuration.Service.Database}: {why}",
                "start the database, free disk space, grant the missing privilege, or configure the writable server"
            );
        }
    }
}
