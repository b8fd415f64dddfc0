using Dr.Capture;
using Dr.Errors;
using Dr.Runs;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Schemas;
using MySqlConnector;

namespace Dr.Sources.MySql.Capture;

/// <summary>
/// A consistent dump of schemas on one MySQL or MariaDB server: definitions as SQL, and rows as INSERT statements with a digest per
/// table. Writers are blocked only while the snapshot is taken.
/// </summary>
/// <param name="variable">Environment variables, for the password.</param>
public sealed class MySqlSource(
    MySqlConnectionOptions connection,
    MySqlCaptureOptions options,
    Func<string, string?> variable,
    IProgress<RunEvent> progress,
    TimeProvider clock
) : ISource
{
    private const int MaxAttempts = 3;

    public string Name => MySqlFacts.SourceName;

    public async Task<ICapture> BeginAsync(CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var view = await InspectAsync(cancellationToken);
            try
            {
                if (view.Survey.Flavour.HasInstanceLock)
                {
                    // DDL is blocked only from now on, and the snapshot does not show earlier changes.
                    await view.RefuseChangesAsync(cancellationToken);
                }

                return await MySqlCapture.BeginAsync(view, options, clock, cancellationToken);
            }
            catch (DrException exception) when (attempt < MaxAttempts && IsPassing(exception))
            {
                await view.Snapshot.DisposeAsync();
            }
            catch
            {
                await view.Snapshot.DisposeAsync();
                throw;
            }
        }
    }

    // Lock wait timeouts are retried: a FLUSH TABLES waits for Dr's table locks, while Dr's definition queries wait for the flush.
    private static bool IsPassing(DrException exception) =>
        exception is SourceUnavailableException or DatabaseException { Number: MySqlErrorCode.LockWaitTimeout };

    private async Task<CaptureView> InspectAsync(CancellationToken cancellationToken)
    {
        var startedAt = clock.GetUtcNow();
        var dialer = new MySqlDialer(connection, variable);
        var control = await dialer.OpenAsync(cancellationToken);
        try
        {
            var survey = await StepAsync(
                "survey",
                "check server",
                () => ServerCheck.SurveyAsync(control, connection.User, options, cancellationToken)
            );
            var schemas = await StepAsync(
                "schemas",
                "read the definitions",
                () => ReadAsync(control, cancellationToken)
            );
            var taker = new SnapshotTaker(dialer, options, survey, clock);
            var snapshot = await StepAsync(
                "snapshot",
                "take a snapshot",
                () => taker.TakeAsync(control, schemas, cancellationToken)
            );
            return new CaptureView(connection, survey, schemas, snapshot, startedAt);
        }
        catch
        {
            await control.DisposeAsync();
            throw;
        }
    }

    private async Task<IReadOnlyList<SchemaModel>> ReadAsync(MySqlSession control, CancellationToken cancellationToken)
    {
        var reader = new SchemaReader(control);
        var schemas = new List<SchemaModel>();
        foreach (var name in options.Schemas)
        {
            schemas.Add(await reader.ReadAsync(name, cancellationToken));
        }

        return schemas;
    }

    private Task<T> StepAsync<T>(string name, string title, Func<Task<T>> run) =>
        progress.StepAsync($"{Name}/{name}", title, run, _ => title);
}
