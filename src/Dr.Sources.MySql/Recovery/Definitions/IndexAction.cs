using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Definitions;

/// <summary>Creates secondary indexes and foreign keys in parallel, after the rows are loaded.</summary>
internal sealed class IndexAction(TargetServer server, PointScripts scripts, TimeProvider clock) : IStepAction
{
    public string Name => MySqlSteps.Indexes;

    public bool RerunOnResume => false;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var all = new List<Work>();
        foreach (var schema in context.Plan.RequiredMySql.Schemas)
        {
            var facts = await scripts.SchemaAsync(schema.Name, cancellationToken);
            if (facts.Indexes is { } artifact)
            {
                all.Add(await ReadAsync(context, schema, facts, artifact, cancellationToken));
            }
        }

        // A foreign key needs an index on the referenced table, so all indexes come first.
        foreach (var work in all)
        {
            await work.Run.RunAsync(work.Indexes, work.Done, cancellationToken);
        }

        foreach (var work in all)
        {
            await work.Run.RunAsync(work.ForeignKeys, work.Done, cancellationToken);
        }

        var count = all.Sum(work => work.Indexes.Count + work.ForeignKeys.Count);
        return StepOutcome.Of(
            count == 0 ? "none" : HumanText.Count(count, "statement"),
            [.. all.SelectMany(work => work.Findings)]
        );
    }

    private async Task<Work> ReadAsync(
        StepContext context,
        SchemaPlan schema,
        MySqlSchemaFacts facts,
        ArtifactName artifact,
        CancellationToken cancellationToken
    )
    {
        var script = await scripts.DefinitionsAsync(artifact, cancellationToken);
        await using var control = await server.OpenAsync(schema.Target, cancellationToken);
        var journal = new RestoreJournal(schema, context.Plan.Run);
        await journal.EnsureOursAsync(control, cancellationToken);
        var names = context.Plan.RequiredMySql.Schemas.ToDictionary(plan => plan.Name, plan => plan.Target);
        var (from, to) = (scripts.Flavour, control.Flavour);
        var statements = script.Statements.ToLookup(statement => statement.MakesForeignKeys);
        var indexes = statements[false]
            .Select(definition => definition with { Text = FlavourTranslation.Of(definition.Text, from, to) })
            .ToList();
        var foreignKeys = statements[true]
            .Select(definition => definition with { Text = References.Rename(definition.Text, names) });
        return new Work(
            new DefinitionRun(context, server, schema, journal, artifact, script.Settings, clock),
            LargestFirst(indexes, facts),
            LargestFirst(foreignKeys, facts),
            await journal.DoneAsync(control, cancellationToken),
            [.. indexes.SelectMany(index => SkippedClauses.Findings(index.Text, schema.Target, to))]
        );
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

    private sealed record Work(
        DefinitionRun Run,
        IReadOnlyList<DefinitionStatement> Indexes,
        IReadOnlyList<DefinitionStatement> ForeignKeys,
        IReadOnlySet<string> Done,
        IReadOnlyList<Finding> Findings
    );
}
