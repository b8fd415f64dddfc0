using Dr.Errors;
using Dr.Findings;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>What surrounds the restored tables after the swap. It is decided from the point and the live schemas, before any change.</summary>
/// <param name="Keys">Their own foreign keys, and those of other tables that refer to them.</param>
/// <param name="Views">Those that read the tables, each as its schema and its name.</param>
/// <param name="Findings">What is lost or left out.</param>
internal sealed record TableRelations(
    IReadOnlyList<TablePlan> Tables,
    IReadOnlyList<ForeignKey> Keys,
    IReadOnlyList<TableTrigger> Triggers,
    IReadOnlyList<string[]> Views,
    IReadOnlyList<Finding> Findings
)
{
    /// <summary>Those whose old table has earlier versions of its rows, which no point holds.</summary>
    public IReadOnlyList<TablePlan> Versioned { get; init; } = [];

    /// <param name="isSameServer">Whether the target prints definitions as the captured server did.</param>
    /// <exception cref="DrException">The tables would not work, or would break something that refers to them.</exception>
    public static TableRelations Of(
        IReadOnlyList<TableCopy> copies,
        LiveSchemas live,
        MySqlInventory inventory,
        bool isSameServer
    )
    {
        RefuseUnfinished(copies[0].Plan, live);
        var keys = new KeyRelations(copies, live, inventory);
        var code = new CodeRelations(copies, live);
        return new TableRelations(
            [.. copies.Select(copy => copy.Plan)],
            keys.Decide(),
            [
                .. copies.SelectMany(copy =>
                    code.TriggersOf(copy).Select(trigger => new TableTrigger(copy.Plan, trigger))
                ),
            ],
            code.FindViews(),
            [
                .. copies.SelectMany(copy => NewerDefinitions.Of(copy, live, copy.KeysIn(inventory), isSameServer)),
                .. keys.Findings,
                .. code.Findings,
            ]
        )
        {
            Versioned = [.. copies.Select(copy => copy.Plan).Where(table => live.Find(table)?.KeepsHistory == true)],
        };
    }

    public static DrException Refusal(TablePlan table, string why, string hint) =>
        new(ErrorCode.Failed, $"will not restore {table}: {why}", hint);

    /// <summary>The name that a key has from the swap until the old table has given up the real one.</summary>
    public string TemporaryName(ForeignKey key) =>
        $"{Tables[0].Prefix}key{Keys.TakeWhile(other => other != key).Count()}";

    /// <inheritdoc cref="TemporaryName(ForeignKey)"/>
    public string TemporaryName(TableTrigger trigger) =>
        $"{Tables[0].Prefix}trigger{Triggers.TakeWhile(other => other != trigger).Count()}";

    public bool IsRestored(ForeignKey key) => Tables.Any(key.IsOf);

    // Its temporary names would be taken for those of the user. The copies of a run that has not swapped them do no harm.
    private static void RefuseUnfinished(TablePlan table, LiveSchemas live)
    {
        var names =
            from model in live.Models
            from name in model
                .Triggers.Where(trigger => !IsTemporary(trigger.Table!))
                .Select(trigger => trigger.Name)
                .Concat(
                    model
                        .Tables.Where(other => !IsTemporary(other.Name))
                        .SelectMany(other =>
                            other
                                .ForeignKeys.Select(key => key.Name)
                                .Concat(other.Definition.Items.Select(item => SqlScan.Names(item).FirstOrDefault("")))
                        )
                )
            where IsTemporary(name)
            select name;
        if (names.FirstOrDefault() is { } left)
        {
            throw Refusal(
                table,
                $"another restore of tables has not finished, and has left the key or trigger {left}",
                $"wait for the run whose id ends in {left.Split('_')[2]}, or finish it with `dr-restore resume`"
            );
        }

        static bool IsTemporary(string name) => name.StartsWith(TablePlan.StagingPrefix, StringComparison.Ordinal);
    }
}

internal sealed record TableTrigger(TablePlan Table, TriggerScript Script);
