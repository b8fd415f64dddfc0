using System.Collections.Concurrent;
using System.Globalization;
using Dr.Findings;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Loading;

namespace Dr.Sources.MySql.Recovery.Definitions;

/// <summary>
/// Creates and claims each schema, and creates its tables without the indexes and keys that are added after the load. Tables are
/// created in parallel, because each one waits for the server's disk.
/// </summary>
internal sealed class SchemaAction(
    TargetServer server,
    PointScripts scripts,
    ReplacedSchema replaced,
    TimeProvider clock
) : IStepAction
{
    public string Name => MySqlSteps.Schema;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan.RequiredMySql;
        var contents = await scripts.ContentsAsync(cancellationToken);
        await new ScriptValidation(server, scripts).RunAsync(context, cancellationToken);
        await using var session = await server.OpenAsync(cancellationToken);
        var to = session.Flavour;
        var empty = new EmptySchema(session, context, new LockWait(context.Report, clock), replaced);
        var findings = new List<Finding>();
        foreach (var schema in plan.Schemas)
        {
            var facts = contents.Schemas.Single(facts => facts.Name == schema.Name);
            var options = $"CHARACTER SET {facts.CharacterSet} COLLATE {facts.Collation}";
            await empty.MakeAsync(schema, options, cancellationToken);
            var script = await scripts.DefinitionsAsync(facts.Structure, cancellationToken);
            var translate = await TableTranslation.OfAsync(session, scripts.Flavour, facts, cancellationToken);
            var statements = script
                .Statements.Select(statement => statement with { Text = translate(statement.Text) })
                .ToList();
            findings.AddRange(
                script.Statements.SelectMany(statement => PlaceClause.Findings(statement.Text, schema.Target))
            );
            findings.AddRange(
                statements.SelectMany(statement => SkippedClauses.Findings(statement.Text, schema.Target, to))
            );
            // A table's default may use a sequence. Tables do not depend on each other, because foreign keys come last.
            var tables = statements.ToLookup(statement =>
                statement.Text.StartsWith("CREATE TABLE ", StringComparison.Ordinal)
            );
            var work = new Work(schema.Target, script.Settings, facts.Structure);
            var connections = context.Plan.Inventory.RequiredMySql.Connections;
            await MakeAsync(work, tables[false], 1, cancellationToken);
            findings.AddRange(await MakeAsync(work, tables[true], connections, cancellationToken));
        }

        var count = contents.Schemas.Sum(schema => schema.Tables.Count);
        return StepOutcome.Of(
            $"{count.ToString(CultureInfo.InvariantCulture)} tables, empty",
            [.. findings, .. replaced.Findings]
        );
    }

    /// <returns>Findings for clauses that the server rejected.</returns>
    private async Task<IReadOnlyList<Finding>> MakeAsync(
        Work work,
        IEnumerable<DefinitionStatement> statements,
        int connections,
        CancellationToken cancellationToken
    )
    {
        var left = new ConcurrentQueue<DefinitionStatement>(statements);
        var refused = new ConcurrentBag<Finding>();
        connections = Math.Min(connections, left.Count);
        await Parallel.ForAsync(
            0,
            connections,
            new ParallelOptions
            {
                MaxDegreeOfParallelism = Math.Max(1, connections),
                CancellationToken = cancellationToken,
            },
            async (_, stop) => await MakeAsync(work, left, refused, stop)
        );
        return [.. refused];
    }

    private async Task MakeAsync(
        Work work,
        ConcurrentQueue<DefinitionStatement> left,
        ConcurrentBag<Finding> refused,
        CancellationToken cancellationToken
    )
    {
        await using var session = await server.OpenAsync(work.Schema, cancellationToken);
        foreach (var setting in work.Settings)
        {
            await session.ExecuteAsync(setting, $"set the session up for {work.Script}", cancellationToken);
        }

        while (left.TryDequeue(out var statement))
        {
            var attempted = $"run {work.Script}, line {statement.Line}";
            try
            {
                await session.ExecuteAsync(statement.Text, attempted, cancellationToken);
            }
            // The old server's keys may be lost with it, and unencrypted rows are better than none.
            catch (DatabaseException exception) when (!exception.IsLost && EncryptionClause.IsIn(statement.Text))
            {
                await session.ExecuteAsync(EncryptionClause.LeaveOut(statement.Text), attempted, cancellationToken);
                refused.Add(EncryptionClause.Refused(statement.Text, work.Schema, exception));
            }
        }
    }

    private sealed record Work(string Schema, IReadOnlyList<string> Settings, ArtifactName Script);
}
