using System.Globalization;
using System.Text;
using Dr.Errors;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Definitions;
using Dr.Sources.MySql.Recovery.Loading;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>Replaces each table with its verified copy, then adds its foreign keys and triggers.</summary>
/// <remarks>
/// The old table is dropped, not renamed: the foreign keys of other tables would follow a rename. They refer to a name, so they apply to
/// the copy as soon as it has that name.
/// </remarks>
internal sealed class SwapTablesAction(TargetServer server, PointScripts scripts) : IStepAction
{
    // MySQL's error for a duplicate name of a check constraint.
    private const int DuplicateCheck = 3822;

    public string Name => TablePlanner.Swap;

    public bool RerunOnResume => false;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // Everything is read from the store before anything is dropped.
        var tables = new List<(TablePlan Plan, TableScript Script)>();
        foreach (var table in context.Plan.RequiredMySql.Tables!)
        {
            var schema = await scripts.SchemaAsync(table.Schema, cancellationToken);
            tables.Add((table, await TableScript.ReadAsync(scripts, schema, table.Name, cancellationToken)));
        }

        foreach (var (table, _) in tables)
        {
            await SwapAsync(table, context.Attempt, cancellationToken);
        }

        foreach (var (table, script) in tables)
        {
            await CompleteAsync(table, script, context.Plan.Inventory.RequiredMySql, cancellationToken);
        }

        var seen = context.Facts<MySqlObservation>(TablePlanner.Stage) with
        {
            Triggers = tables.Sum(table => table.Script.Triggers.Count),
        };
        return StepOutcome.With(string.Join(", ", tables.Select(table => table.Plan)), seen, []);
    }

    private async Task SwapAsync(TablePlan table, int attempt, CancellationToken cancellationToken)
    {
        await using var session = await server.OpenAsync(table.Target, cancellationToken);
        var exists = await TableRestore.ExistsAsync(session, table.Target, table.Name, cancellationToken);
        if (!await TableRestore.ExistsAsync(session, table.Target, table.Staging, cancellationToken))
        {
            // An interrupted process may have renamed it already.
            if (exists && attempt > 1)
            {
                return;
            }

            throw new DrException(
                ErrorCode.Failed,
                $"cannot restore {table}: another client dropped its copy {table.Staging}",
                "start a new run"
            );
        }

        var (name, staging) = (Sql.Name(table.Name), Sql.Name(table.Staging));
        List<string> statements = [];
        // A table that was created since the plan was made is not dropped, so the rename fails.
        if (exists && table.Exists)
        {
            // A lower counter would give new rows the ids of removed ones, and with them their orphaned children.
            var counter = await CounterAsync(session, table.Name, cancellationToken);
            statements.AddRange(
                counter > await CounterAsync(session, table.Staging, cancellationToken)
                    ? [$"ALTER TABLE {staging} AUTO_INCREMENT={counter}"]
                    : []
            );
            statements.Add($"DROP TABLE {name}");
        }

        await StageTablesAction.DefineAsync(
            session,
            [.. statements, $"RENAME TABLE {staging} TO {name}"],
            table,
            cancellationToken
        );
    }

    private async Task CompleteAsync(
        TablePlan table,
        TableScript script,
        MySqlInventory inventory,
        CancellationToken cancellationToken
    )
    {
        await using var session = await server.OpenAsync(table.Target, cancellationToken);
        var existing = await new ForeignKeyReader(session).ReadAsync(table.Target, cancellationToken);
        if (script.ForeignKeys is { } keys && !existing[table.Name].Any())
        {
            await StageTablesAction.DefineAsync(
                session,
                [References.Rename(keys, inventory.Schemas)],
                table,
                cancellationToken
            );
        }

        var create = TableText.Parse(FlavourTranslation.Of(script.Create, scripts.Flavour, session.Flavour));
        foreach (var check in create.Items.Where(item => StageTablesAction.IsAddedLater(item, session.Flavour)))
        {
            try
            {
                await StageTablesAction.DefineAsync(
                    session,
                    [$"ALTER TABLE {Sql.Name(table.Name)} ADD {check}"],
                    table,
                    cancellationToken
                );
            }
            catch (DatabaseException exception) when ((int)exception.Number == DuplicateCheck)
            {
                // An interrupted process has already added it.
            }
        }

        var present = await session.RowsAsync(
            $"SELECT TRIGGER_NAME FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = {Sql.Text(table.Target)} AND EVENT_OBJECT_TABLE = {Sql.Text(table.Name)}",
            $"read the triggers of {table}",
            cancellationToken
        );
        var missing = script.Triggers.Where(trigger => !present.Any(row => row.Values[0] == trigger.Name));
        using var triggers = new MemoryStream(Encoding.UTF8.GetBytes(string.Concat(missing)));
        await new ScriptRunner(session).RunAsync(triggers, $"the triggers of {table}", cancellationToken);
    }

    private static async Task<ulong> CounterAsync(
        MySqlSession session,
        string table,
        CancellationToken cancellationToken
    )
    {
        var shown = await session.FirstAsync(
            $"SHOW CREATE TABLE {Sql.Name(table)}",
            $"read the definition of {table}",
            cancellationToken
        );
        var options = TableText.Of(shown!.Values[1]!)?.Tail ?? "";
        return TableDefinition.Counter().Match(SqlMask.Of(options)) is { Success: true } counter
            ? ulong.Parse(counter.Value.Split('=')[1], CultureInfo.InvariantCulture)
            : 0;
    }
}
