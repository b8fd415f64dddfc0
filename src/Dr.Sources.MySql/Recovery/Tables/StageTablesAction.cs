using System.Text;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Wording;
using Dr.Recovery.Running;
using Dr.Runs;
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

    public string Phase => Phases.Prepare;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan.RequiredMySql;
        var findings = new List<Finding>();
        var rows = 0L;
        foreach (var copy in await TableCopy.ReadAsync(scripts, plan.Tables!, cancellationToken))
        {
            var table = copy.Plan;
            var schema = copy.Schema;
            context.Report($"loading {table}");
            await CreateSchemaAsync(table, schema, cancellationToken);
            await using var session = await server.OpenAsync(table.Target, cancellationToken);
            try
            {
                findings.AddRange(await LoadAsync(session, copy, context.Folder, cancellationToken));
                rows += await VerifyAsync(table, schema, cancellationToken);
            }
            catch (IntegrityException)
            {
                await DropAsync(session, table, cancellationToken);
                throw;
            }
        }

        var count = plan.Tables!.Count;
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
        TableCopy copy,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var table = copy.Plan;
        var schema = copy.Schema;
        var script = copy.Script;
        var translate = await TableTranslation.OfAsync(session, scripts.Flavour, schema, cancellationToken);
        var create = TableText.Parse(translate(script.Create));
        var checks = (session.Flavour.IsMariaDb ? [] : copy.ChecksOf(create)).ToDictionary(
            check => check.Item,
            check =>
                $"CONSTRAINT {Sql.Name(check.Temporary)}{check.Item[$"CONSTRAINT {Sql.Name(check.Name)}".Length..]}"
        );
        create = create with
        {
            Head = $"CREATE TABLE {Sql.Name(table.Staging)} ",
            Items = [.. create.Items.Select(item => checks.GetValueOrDefault(item, item))],
        };
        await DropAsync(session, table, cancellationToken);
        await session.DefineAsync([$"{create}"], $"restore {table}", cancellationToken);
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
        await session.DefineAsync(indexes, $"restore {table}", cancellationToken);
        return
        [
            .. PlaceClause.Findings(script.Create, table.Target),
            .. SkippedClauses.Findings(translate(script.Create), table.Target, session.Flavour),
        ];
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
                $"the restored table {table} failed its check, and nothing was replaced: {finding.Message}",
                "restore from another point"
            )
            : seen.Rows;
    }
}
