using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Preflight;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>Puts the copies in place with one RENAME, with their triggers, counters and foreign keys at both ends in force.</summary>
/// <remarks>
/// Foreign keys follow a renamed table, so each is added a second time just before the RENAME, and the first is dropped just after it.
/// In between, writes must satisfy both. These statements are one procedure, which the server finishes even if Dr is killed.
/// </remarks>
internal sealed class TableSwap(
    MySqlSession session,
    IReadOnlyList<TableCopy> copies,
    LiveSchemas live,
    TableRelations relations
)
{
    private readonly Dictionary<TablePlan, ulong> _counters = [];

    private IEnumerable<TablePlan> Replaced => relations.Tables.Where(table => live.Find(table) is not null);

    /// <summary>The live tables whose locks it needs.</summary>
    public IEnumerable<(string Schema, string Name)> Locked =>
        relations
            .Tables.Select(table => (Schema: table.Target, table.Name))
            .Concat(
                relations.Keys.SelectMany(key =>
                    new[] { (key.Schema, key.Table), (key.Facts.ReferencedSchema, key.Facts.ReferencedTable) }
                )
            )
            .Where(table => live.Find(table.Item1, table.Item2) is not null)
            .Distinct();

    public static string ProcedureOf(TablePlan first) => Sql.Name(first.Target, $"{first.Prefix}swap");

    /// <summary>Creates a trigger under its own settings.</summary>
    public static async Task CreateTriggerAsync(
        MySqlSession session,
        TableTrigger trigger,
        string create,
        CancellationToken cancellationToken
    )
    {
        await session.DefineAsync(
            [
                $"USE {Sql.Name(trigger.Table.Target)}",
                new SqlModes(session.Flavour).Known(trigger.Script.Settings),
                create,
            ],
            $"create the trigger {trigger.Script.Name}",
            cancellationToken
        );
        await session.DefineAsync([], "set up the session", cancellationToken);
    }

    /// <summary>Gives the copies their triggers. No one writes to them yet.</summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        var left =
            from table in relations.Tables
            from trigger in live.Find(table.Target)!.Triggers
            where trigger.Table == table.Staging
            select $"DROP TRIGGER {Sql.Name(table.Target, trigger.Name)}";
        await session.DefineAsync(left, "drop the triggers of an earlier attempt", cancellationToken);
        foreach (var trigger in relations.Triggers)
        {
            await CreateTriggerAsync(
                session,
                trigger,
                trigger.Script.Substitute(relations.TemporaryName(trigger), trigger.Table),
                cancellationToken
            );
        }
    }

    /// <exception cref="DatabaseException">It failed, before or after the RENAME.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await ProbeAsync(cancellationToken);
        var renames = Replaced
            .Select(table => $"{Sql.Name(table.Target, table.Name)} TO {Sql.Name(table.Target, table.Old)}")
            .Concat(
                relations.Tables.Select(table =>
                    $"{Sql.Name(table.Target, table.Staging)} TO {Sql.Name(table.Target, table.Name)}"
                )
            );
        string[] statements =
        [
            .. await CountersAsync(cancellationToken),
            .. Attaching(),
            $"RENAME TABLE {string.Join(", ", renames)}",
            .. Detaching(),
        ];
        var procedure = ProcedureOf(relations.Tables[0]);
        await session.DefineAsync(
            [
                $"DROP PROCEDURE IF EXISTS {procedure}",
                $"CREATE PROCEDURE {procedure}() SQL SECURITY INVOKER BEGIN\n{string.Join(";\n", statements)};\nEND",
            ],
            "prepare the swap",
            cancellationToken
        );

        // A cancellation would kill the statement on the server.
        await session.ExecuteAsync(
            $"CALL {procedure}()",
            $"put {string.Join(", ", relations.Tables)} in place",
            CancellationToken.None
        );
    }

    /// <summary>After the RENAME: warns if an old table has given out ids that its successor gives out again.</summary>
    public async Task<List<Finding>> CheckCountersAsync(CancellationToken cancellationToken)
    {
        var findings = new List<Finding>();
        foreach (var (table, first) in _counters)
        {
            if (
                await TableCounter.ReadAsync(session, table.Target, table.Old, cancellationToken) is var last
                && last > first
            )
            {
                findings.Add(
                    new(
                        Severity.Warning,
                        Codes.Mysql.DefinitionDiffers,
                        $"{table}",
                        $"rows were inserted during the swap, so the ids from {first} to {last - 1} may be given out twice",
                        "check what refers to these ids"
                    )
                );
            }
        }

        return findings;
    }

    // A long transaction is noticed here, before a key is added that would have to be dropped again.
    private async Task ProbeAsync(CancellationToken cancellationToken)
    {
        try
        {
            foreach (var (schema, name) in Locked)
            {
                await session.ExecuteAsync(
                    $"LOCK TABLES {Sql.Name(schema, name)} WRITE; UNLOCK TABLES",
                    $"lock {schema}.{name}",
                    cancellationToken
                );
            }
        }
        catch (DatabaseException exception) when (!exception.IsLost && !BriefLocks.IsTimeout(exception))
        {
            // The swap itself does not need LOCK TABLES.
        }
    }

    private async Task<List<string>> CountersAsync(CancellationToken cancellationToken)
    {
        var statements = new List<string>();
        foreach (var copy in copies.Where(copy => Replaced.Contains(copy.Plan)))
        {
            var table = copy.Plan;
            var present = await TableCounter.ReadAsync(session, table.Target, table.Name, cancellationToken);
            var next = TableCounter.Next(copy, present, present - Math.Min(present, table.Counter ?? present));
            var own = await TableCounter.ReadAsync(session, table.Target, table.Staging, cancellationToken);
            _counters[table] = Math.Max(next, own);
            statements.AddRange(
                next > own ? [$"ALTER TABLE {Sql.Name(table.Target, table.Staging)} AUTO_INCREMENT={next}"] : []
            );
        }

        return statements;
    }

    private IEnumerable<string> Attaching() =>
        from key in relations.Keys
        group key by (key.Schema, key.Table) into keys
        let restored = relations.Tables.FirstOrDefault(keys.First().IsOf)
        orderby restored is null
        let clauses = keys.Select(key =>
            key.Clause(
                relations.TemporaryName(key),
                relations.Tables.FirstOrDefault(key.RefersTo)?.Staging ?? key.Facts.ReferencedTable
            )
        )
        select $"ALTER TABLE {Sql.Name(keys.Key.Schema, restored?.Staging ?? keys.Key.Table)} {string.Join(", ", (restored is null ? KeepingIndexes(keys) : []).Concat(clauses))}";

    // The server replaces an index that it has created for a key when another key on these columns is added. A rename makes it the user's.
    private IEnumerable<string> KeepingIndexes(IEnumerable<ForeignKey> keys) =>
        (
            from key in keys
            where session.Flavour.RenamesIndexes
            from item in live.Find(key.Schema, key.Table)!.Definition.Items
            let names = SqlScan.Names(item).ToList()
            where item.StartsWith("KEY ", StringComparison.Ordinal) && names.Skip(1).SequenceEqual(key.Facts.Columns)
            select $"RENAME INDEX {Sql.Name(names[0])} TO {Sql.Name(names[0])}"
        ).Distinct();

    // The server renames the keys that it has named itself together with their table.
    private IEnumerable<string> Detaching() =>
        from key in live.Keys
        let replaced = Replaced.FirstOrDefault(key.IsOf)
        where replaced is not null || relations.Tables.Any(key.RefersTo)
        orderby replaced is not null
        group $"DROP FOREIGN KEY {Sql.Name(replaced?.Renamed(key.Facts.Name, "_ibfk_", replaced.Old) ?? key.Facts.Name)}" by Sql.Name(
            key.Schema,
            replaced?.Old ?? key.Table
        ) into table
        select $"ALTER TABLE {table.Key} {string.Join(", ", table)}";
}
