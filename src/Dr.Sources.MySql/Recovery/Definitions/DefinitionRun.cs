using System.Collections.Concurrent;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Loading;
using MySqlConnector;

namespace Dr.Sources.MySql.Recovery.Definitions;

/// <summary>Runs one artifact's DDL statements in parallel, and records each in the journal.</summary>
internal sealed class DefinitionRun(
    StepContext context,
    TargetServer server,
    SchemaPlan schema,
    RestoreJournal journal,
    ArtifactName artifact,
    IReadOnlyList<string> settings,
    TimeProvider clock
)
{
    private const int DuplicateForeignKey = 1826;

    /// <summary>Runs the statements that are not in the journal, in the given order.</summary>
    /// <param name="statements">They MUST NOT depend on each other.</param>
    /// <param name="done">Lines of the journal.</param>
    /// <exception cref="DatabaseException">The server refused one.</exception>
    public async Task RunAsync(
        IEnumerable<DefinitionStatement> statements,
        IReadOnlySet<string> done,
        CancellationToken cancellationToken
    )
    {
        var met = new ConcurrentQueue<DefinitionStatement>();
        await using var sessions = new ConnectionPool(server);
        var connections = context.Plan.Inventory.RequiredMySql.Connections;
        await Parallel.ForEachAsync(
            Left(statements, done),
            new ParallelOptions { MaxDegreeOfParallelism = connections, CancellationToken = cancellationToken },
            async (statement, stop) =>
            {
                try
                {
                    await sessions.UseAsync(schema.Target, session => RunAsync(session, statement, stop), stop);
                }
                catch (DatabaseException exception) when (exception.Number == MySqlErrorCode.LockDeadlock)
                {
                    met.Enqueue(statement);
                }
            }
        );
        // A foreign key locks both tables, so parallel statements can deadlock on every retry. Run these one at a time.
        foreach (var statement in met)
        {
            await sessions.UseAsync(
                schema.Target,
                session => RunAsync(session, statement, cancellationToken),
                cancellationToken
            );
        }
    }

    /// <summary>The statements that are not in the journal.</summary>
    public IEnumerable<DefinitionStatement> Left(
        IEnumerable<DefinitionStatement> statements,
        IReadOnlySet<string> done
    ) => statements.Where(statement => !done.Contains(Line(statement)));

    /// <summary>Runs one statement on a session that uses the schema, and records it.</summary>
    /// <exception cref="DatabaseException">The server refused it.</exception>
    public async Task RunAsync(MySqlSession session, DefinitionStatement statement, CancellationToken cancellationToken)
    {
        foreach (var setting in settings)
        {
            await session.ExecuteAsync(setting, "set up the session", cancellationToken);
        }

        try
        {
            await new LockWait(context.Report, clock).RunAsync(
                () => session.ExecuteAsync(statement.Text, $"run {statement.What}", cancellationToken),
                cancellationToken
            );
        }
        catch (DatabaseException exception) when (IsThere(exception))
        {
            // DDL is not transactional: a killed run or a lost connection executed it but did not record it.
        }

        await journal.AddAsync(session, Line(statement), 0, cancellationToken);
    }

    private string Line(DefinitionStatement statement) => $"{artifact}#{statement.Line}";

    // The load step also builds indexes, so one may exist in the first attempt of the index step.
    private bool IsThere(DatabaseException exception) =>
        exception.Number is MySqlErrorCode.DuplicateKeyName
        || (context.Attempt > 1 && IsDuplicateForeignKey(exception));

    private static bool IsDuplicateForeignKey(DatabaseException exception) =>
        (int)exception.Number is DuplicateForeignKey
        // MariaDB's error for a duplicate foreign key name.
        || exception.Message.Contains("errno: 121", StringComparison.Ordinal);
}
