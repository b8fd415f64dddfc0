using System.Text;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Wording;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Definitions;
using Dr.Sources.MySql.Recovery.Loading;
using Dr.Sources.MySql.Recovery.Verifying;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>Loads each table under its temporary name, builds its indexes, and compares its rows with the capture.</summary>
internal sealed class StageTablesAction(TargetServer server, PointScripts scripts) : IStepAction
{
    public string Name => TablePlanner.Stage;

    public bool RerunOnResume => false;

    /// <summary>MySQL needs the names of check constraints to be unique in a schema, so they are added after the old table is gone.</summary>
    public static bool IsAddedLater(string item, ServerFlavour target) =>
        !target.IsMariaDb && item.StartsWith("CONSTRAINT ", StringComparison.Ordinal);

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var (plan, findings) = (context.Plan.RequiredMySql, new List<Finding>());
        var rows = 0L;
        foreach (var table in plan.Tables!)
        {
            context.Report($"loading {table}");
            var schema = await scripts.SchemaAsync(table.Schema, cancellationToken);
            await CreateSchemaAsync(table, schema, cancellationToken);
            await using var session = await server.OpenAsync(table.Target, cancellationToken);
            try
            {
                findings.AddRange(await LoadAsync(session, table, schema, context.Folder, cancellationToken));
                rows += await VerifyAsync(table, schema, cancellationToken);
            }
            catch (IntegrityException)
            {
                await DropAsync(session, table, cancellationToken);
                throw;
            }
        }

        var count = plan.Tables.Count;
        var seen = new MySqlObservation(
            $"{plan.Target.Server} at {plan.Target.Address}",
            [.. plan.Schemas.Select(schema => schema.Target)],
            Tables: count,
            Rows: rows,
            ForeignKeys: 0,
            Orphans: 0,
            Views: 0,
            Routines: 0,
            Triggers: 0,
            Events: 0,
            Sound: count,
            Equal: count
        );
        return StepOutcome.With(
            $"{rows} rows in {HumanText.Count(count, "table")}, with the captured digest",
            seen,
            findings
        );
    }

    private static Task<long> DropAsync(MySqlSession session, TablePlan table, CancellationToken cancellationToken) =>
        session.ExecuteAsync(
            $"DROP TABLE IF EXISTS {Sql.Name(table.Staging)}",
            $"drop {table.Staging}",
            cancellationToken
        );

    private async Task CreateSchemaAsync(TablePlan table, MySqlSchemaFacts schema, CancellationToken cancellationToken)
    {
        await using var session = await server.OpenAsync(cancellationToken);
        await session.ExecuteAsync(
            $"CREATE DATABASE IF NOT EXISTS {Sql.Name(table.Target)} CHARACTER SET {schema.CharacterSet} COLLATE {schema.Collation}",
            $"create the schema {table.Target}",
            cancellationToken
        );
    }

    private async Task<IEnumerable<Finding>> LoadAsync(
        MySqlSession session,
        TablePlan table,
        MySqlSchemaFacts schema,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var script = await TableScript.ReadAsync(scripts, schema, table.Name, cancellationToken);
        var translate = await TableTranslation.OfAsync(session, scripts.Flavour, schema, cancellationToken);
        var create = TableText.Parse(translate(script.Create));
        create = create with
        {
            Head = $"CREATE TABLE {Sql.Name(table.Staging)} ",
            Items = [.. create.Items.Where(item => !IsAddedLater(item, session.Flavour))],
        };
        await DropAsync(session, table, cancellationToken);
        await DefineAsync(session, [$"{create}"], table, cancellationToken);
        foreach (var data in TableScript.DataOf(schema, table.Name))
        {
            await using var rows = new ScratchStream(folder);
            rows.Write(Encoding.UTF8.GetBytes(SessionHeader.WithUniqueChecks(SessionHeader.Settings("binary"))));
            await TableScript.CopyRowsAsync(scripts, data, (table.Name, table.Staging), rows, cancellationToken);
            rows.Position = 0;
            await new ScriptRunner(session) { LeavesRowsAlone = true }.RunAsync(
                rows,
                $"{data.Name}",
                cancellationToken
            );
        }

        var indexes = script.Indexes.Select(index =>
            FlavourTranslation.Of(
                DefinitionStatement.Of(table.Staging) + index[DefinitionStatement.Of(table.Name).Length..],
                scripts.Flavour,
                session.Flavour
            )
        );
        await DefineAsync(session, indexes, table, cancellationToken);
        return
        [
            .. PlaceClause.Findings(script.Create, table.Target),
            .. SkippedClauses.Findings(translate(script.Create), table.Target, session.Flavour),
        ];
    }

    /// <summary>Runs DDL statements with the settings of the point's scripts.</summary>
    public static async Task DefineAsync(
        MySqlSession session,
        IEnumerable<string> statements,
        TablePlan table,
        CancellationToken cancellationToken
    )
    {
        foreach (var statement in statements.Prepend(SessionHeader.Settings("utf8mb4").TrimEnd()))
        {
            await session.ExecuteAsync(statement, $"restore {table}", cancellationToken);
        }
    }

    private async Task<long> VerifyAsync(TablePlan table, MySqlSchemaFacts schema, CancellationToken cancellationToken)
    {
        await using var session = await server.OpenAsync(cancellationToken);
        var model = await new SchemaReader(session) { TriesViews = false }.ReadAsync(table.Target, cancellationToken);
        var parts = schema.Data.SelectMany(data => data.Parts).Where(part => part.Table == table.Name);
        var facts = schema with
        {
            Tables = [schema.Tables.Single(candidate => candidate.Name == table.Name) with { Name = table.Staging }],
            Data =
            [
                new MySqlDataFacts(schema.Structure, [.. parts.Select(part => part with { Table = table.Staging })]),
            ],
        };
        var staged = model with { Tables = [model.Tables.Single(candidate => candidate.Name == table.Staging)] };
        var (seen, findings) = await new SchemaExamination(server, staged, facts).RunAsync(1, cancellationToken);
        return findings is [var finding, ..]
            ? throw new IntegrityException(
                $"the restored copy of {table} failed its check, and nothing was replaced: {finding.Message}",
                "restore from another point"
            )
            : seen.Rows;
    }
}
