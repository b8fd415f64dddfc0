using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Definitions;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>Ends a swap, forwards or backwards. It acts on what the server has, so it can be repeated, and no statement weakens a live table.</summary>
internal sealed class SwapCleanup(MySqlSession session, IReadOnlyList<TablePlan> tables)
{
    /// <summary>Before the RENAME: drops the keys that were added for it.</summary>
    public async Task UndoAsync(CancellationToken cancellationToken)
    {
        var keys = await ConstraintsAsync("FOREIGN KEY", cancellationToken);
        await DropKeysAsync(
            keys.Where(key => key.Name.StartsWith(tables[0].Prefix, StringComparison.Ordinal)),
            cancellationToken
        );
    }

    /// <summary>After the RENAME: takes the keys, checks and triggers from the old tables, and gives their names to the new ones.</summary>
    public async Task FinishAsync(
        TableRelations relations,
        IReadOnlyList<TableCopy> copies,
        ServerFlavour captured,
        CancellationToken cancellationToken
    )
    {
        var present = await ConstraintsAsync("FOREIGN KEY", cancellationToken);
        var pending = relations
            .Keys.Where(key => present.Contains((key.Schema, key.Table, relations.TemporaryName(key))))
            .ToList();
        await DropKeysAsync(
            present.Where(key =>
                IsOld(key.Schema, key.Table)
                || pending.Exists(other => key == (other.Schema, other.Table, other.Facts.Name))
            ),
            cancellationToken
        );
        await session.DefineAsync(
            from key in pending
            group $"DROP FOREIGN KEY {Sql.Name(relations.TemporaryName(key))}, {key.Clause(key.Facts.Name, key.Facts.ReferencedTable)}" by Sql.Name(
                key.Schema,
                key.Table
            ) into table
            select $"ALTER TABLE {table.Key} {string.Join(", ", table)}",
            "give the foreign keys their names",
            cancellationToken
        );
        await NameTriggersAsync(relations, cancellationToken);
        if (session.Flavour is { IsMariaDb: false, HasChecks: true })
        {
            foreach (var copy in copies)
            {
                await NameChecksAsync(
                    copy,
                    TableText.Parse(FlavourTranslation.Of(copy.Script.Create, captured, session.Flavour)),
                    cancellationToken
                );
            }
        }
    }

    /// <summary>The triggers in the schemas of the tables.</summary>
    public Task<List<(string Schema, string Table, string Name)>> TriggersAsync(CancellationToken cancellationToken) =>
        ListAsync(
            $"SELECT TRIGGER_SCHEMA, EVENT_OBJECT_TABLE, TRIGGER_NAME FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA IN ({Sql.Texts(tables.Select(table => table.Target))})",
            cancellationToken
        );

    private async Task NameTriggersAsync(TableRelations relations, CancellationToken cancellationToken)
    {
        var present = await TriggersAsync(cancellationToken);
        await session.DefineAsync(
            present
                .Where(trigger => IsOld(trigger.Schema, trigger.Table))
                .Select(trigger => $"DROP TRIGGER {Sql.Name(trigger.Schema, trigger.Name)}"),
            "drop the triggers of the old tables",
            cancellationToken
        );
        foreach (var trigger in relations.Triggers)
        {
            var table = trigger.Table;
            var temporary = relations.TemporaryName(trigger);
            if (!present.Contains((table.Target, table.Name, trigger.Script.Name)))
            {
                var isAlone = relations.Triggers.Count(other => other.Table == table) == 1;
                await TableSwap.CreateTriggerAsync(
                    session,
                    trigger,
                    isAlone ? trigger.Script.Create : trigger.Script.Following(temporary),
                    cancellationToken
                );
            }

            await session.DefineAsync(
                [$"DROP TRIGGER IF EXISTS {Sql.Name(table.Target, temporary)}"],
                $"drop the trigger {temporary}",
                cancellationToken
            );
        }
    }

    private async Task NameChecksAsync(TableCopy copy, TableText create, CancellationToken cancellationToken)
    {
        var table = copy.Plan;
        var present = await ConstraintsAsync("CHECK", cancellationToken);
        var clauses = copy.ChecksOf(create)
            .Where(check => !present.Contains((table.Target, table.Name, check.Name)))
            .Select(check =>
                (
                    present.Contains((table.Target, table.Name, check.Temporary))
                        ? $"DROP CHECK {Sql.Name(check.Temporary)}, "
                        : ""
                ) + $"ADD {check.Item}"
            )
            .ToList();
        await session.DefineAsync(
            present
                .Where(check => IsOld(check.Schema, check.Table))
                .Select(check => $"ALTER TABLE {Sql.Name(check.Schema, check.Table)} DROP CHECK {Sql.Name(check.Name)}")
                .Concat(
                    clauses.Count == 0
                        ? []
                        : [$"ALTER TABLE {Sql.Name(table.Target, table.Name)} {string.Join(", ", clauses)}"]
                ),
            $"give the checks of {table} their names",
            cancellationToken
        );
    }

    private bool IsOld(string schema, string name) => tables.Any(table => (table.Target, table.Old) == (schema, name));

    private Task DropKeysAsync(
        IEnumerable<(string Schema, string Table, string Name)> keys,
        CancellationToken cancellationToken
    ) =>
        session.DefineAsync(
            from key in keys
            group $"DROP FOREIGN KEY {Sql.Name(key.Name)}" by Sql.Name(key.Schema, key.Table) into table
            select $"ALTER TABLE {table.Key} {string.Join(", ", table)}",
            "drop the foreign keys that are no longer needed",
            cancellationToken
        );

    private Task<List<(string Schema, string Table, string Name)>> ConstraintsAsync(
        string type,
        CancellationToken cancellationToken
    ) =>
        ListAsync(
            $"SELECT TABLE_SCHEMA, TABLE_NAME, CONSTRAINT_NAME FROM information_schema.TABLE_CONSTRAINTS WHERE CONSTRAINT_TYPE = '{type}' AND TABLE_SCHEMA NOT IN ('mysql', 'performance_schema', 'information_schema', 'sys')",
            cancellationToken
        );

    private async Task<List<(string Schema, string Table, string Name)>> ListAsync(
        string query,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await session.RowsAsync(query, "read the keys and triggers", cancellationToken)).Select(row =>
                (row.Values[0]!, row.Values[1]!, row.Values[2]!)
            ),
        ];
}
