using Dr.Findings;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Definitions;

/// <summary>The statements that add a schema's secondary indexes and foreign keys, translated for the target server.</summary>
/// <param name="Done">The lines of the journal when the script was read.</param>
internal sealed record IndexScript(
    SchemaPlan Schema,
    DefinitionRun Run,
    IReadOnlyList<DefinitionStatement> Indexes,
    IReadOnlyList<DefinitionStatement> ForeignKeys,
    IReadOnlySet<string> Done,
    IReadOnlyList<Finding> Findings
)
{
    /// <summary>One script for each schema of the plan that has one.</summary>
    public static async Task<IReadOnlyList<IndexScript>> ReadAllAsync(
        StepContext context,
        TargetServer server,
        PointScripts scripts,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var all = new List<IndexScript>();
        foreach (var schema in context.Plan.RequiredMySql.Schemas)
        {
            var facts = await scripts.SchemaAsync(schema.Name, cancellationToken);
            if (facts.Indexes is { } artifact)
            {
                all.Add(await ReadAsync(schema, facts, artifact));
            }
        }

        return all;

        async Task<IndexScript> ReadAsync(SchemaPlan schema, MySqlSchemaFacts facts, ArtifactName artifact)
        {
            var script = await scripts.DefinitionsAsync(artifact, cancellationToken);
            await using var control = await server.OpenAsync(schema.Target, cancellationToken);
            var journal = new RestoreJournal(schema, context.Plan.Run);
            await journal.EnsureOursAsync(control, cancellationToken);
            var names = context.Plan.RequiredMySql.Schemas.ToDictionary(plan => plan.Name, plan => plan.Target);
            var from = scripts.Flavour;
            var to = control.Flavour;
            var statements = script.Statements.ToLookup(statement => statement.MakesForeignKeys);
            var indexes = statements[false]
                .Select(definition => definition with { Text = FlavourTranslation.Of(definition.Text, from, to) })
                .ToList();
            var foreignKeys = statements[true]
                .Select(definition => definition with { Text = References.Rename(definition.Text, names) });
            return new IndexScript(
                schema,
                new DefinitionRun(context, server, schema, journal, artifact, script.Settings, clock),
                LargestFirst(indexes, facts),
                LargestFirst(foreignKeys, facts),
                await journal.DoneAsync(control, cancellationToken),
                [.. indexes.SelectMany(index => SkippedClauses.Findings(index.Text, schema.Target, to))]
            );
        }
    }

    // One server thread builds a table's indexes, so the largest table would delay the step if it started last.
    private static IReadOnlyList<DefinitionStatement> LargestFirst(
        IEnumerable<DefinitionStatement> statements,
        MySqlSchemaFacts facts
    )
    {
        var rows = facts.Tables.ToDictionary(table => DefinitionStatement.Of(table.Name), table => table.Content.Rows);
        return [.. statements.OrderByDescending(statement => rows.GetValueOrDefault(statement.What))];
    }
}
