using System.Text;
using Dr.Errors;
using Dr.Recovery;

namespace Dr.Sources.MySql.Planning;

/// <summary>Plans the restore of single tables into schemas that are otherwise left alone. Pure.</summary>
public static class TablePlanner
{
    public const string Stage = "mysql/stage-tables";
    public const string Swap = "mysql/swap-tables";
    public const string CheckKeys = "mysql/check-foreign-keys";

    /// <exception cref="DrException">A table exists and may not be replaced.</exception>
    public static RestorePlan Add(
        RestorePlan plan,
        MySqlSourceFacts source,
        MySqlTargetFacts target,
        IReadOnlyList<TablePlan> tables
    )
    {
        var inventory = plan.Inventory.RequiredMySql;
        var kept =
            inventory.Overwrite == OverwriteMode.Keep && tables.Any(table => !table.Exists)
                ? tables.Where(table => table.Exists).ToList()
                : [];
        tables = [.. tables.Except(kept)];
        if (inventory.Overwrite != OverwriteMode.Replace && tables.FirstOrDefault(table => table.Exists) is { } taken)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"will not restore {taken} on {target.Address}: the table exists",
                inventory.Overwrite == OverwriteMode.Keep
                    ? $"add --overwrite to replace it, or restore it into another schema with `--as {taken.Schema}_restored`"
                    : $"set mysql.overwrite: replace in the inventory to replace it, or restore it beside it with mysql.schemas: {{{taken.Schema}: {taken.Schema}_restored}}"
            );
        }

        var schemas = tables.Select(table => new SchemaPlan(table.Schema, table.Target)).Distinct().ToList();
        return plan.With(
            [
                .. tables.Select(Decide),
                new(
                    "other tables",
                    "unchanged",
                    "their rows may refer to rows that the point lacks; the report lists those"
                ),
            ],
            Steps(target, tables)
        ) with
        {
            MySql = new MySqlRestorePlan(source, target, schemas)
            {
                Tables = tables,
                KeptTables = kept.Count == 0 ? null : [.. kept.Select(table => $"{table}")],
            },
        };
    }

    private static Decision Decide(TablePlan table) =>
        new(
            $"table {table.Schema}.{table.Name}",
            $"restored as {table}",
            table.Exists
                ? $"the existing table is REPLACED; if it has other rows, it stays as {table.Old}"
                : "there is no table of that name on the server"
        );

    private static RestoreStep[] Steps(MySqlTargetFacts target, IReadOnlyList<TablePlan> tables)
    {
        var staged = string.Join(", ", tables.Select(table => $"{table.Target}.{table.Staging}"));
        return
        [
            new RestoreStep(
                MySqlSteps.Preflight,
                $"run preflight checks on {target.Address}",
                [],
                "nothing: it only reads"
            ).BeforeBarriers(PlanBarrier.Checked),
            new RestoreStep(
                Stage,
                "load and verify the rows under temporary names",
                [MySqlSteps.Preflight],
                $"DROP TABLE {staged}"
            ).AfterBarriers(PlanBarrier.Isolated, PlanBarrier.Claimed),
            new RestoreStep(
                Swap,
                "put all tables in place at once, with foreign keys and triggers",
                [Stage],
                $"DROP TABLE {staged}; if they are in place already, the old rows are in {TablePlan.OldPrefix}*"
            ).AfterBarriers(PlanBarrier.ServicesStopped),
            new RestoreStep(
                CheckKeys,
                "verify keys, triggers and views, then drop the old tables that are stored",
                [Swap],
                "restore the tables from a newer point"
            ).BeforeBarriers(PlanBarrier.DatabaseRestored, PlanBarrier.Finished),
        ];
    }
}

/// <summary>One table to restore.</summary>
/// <param name="Schema">As it was captured.</param>
/// <param name="Target">The schema that it is restored into.</param>
/// <param name="Staging">The table's name while it is loaded.</param>
/// <param name="Exists">Whether the target had a table of that name when the plan was made.</param>
public sealed record TablePlan(string Schema, string Name, string Target, string Staging, bool Exists)
{
    public const string StagingPrefix = "dr_restore_";
    public const string OldPrefix = "dr_replaced_";

    /// <summary>The AUTO_INCREMENT counter of the existing table when the plan was made.</summary>
    public ulong? Counter { get; init; }

    /// <summary>Begins all temporary names of the run.</summary>
    internal string Prefix => Staging[..(Staging.LastIndexOf('_') + 1)];

    /// <summary>The name of the existing table from the swap until the result is verified.</summary>
    /// <remarks>
    /// MariaDB 10.11 overruns a buffer, and may crash, if the new name of a table with foreign keys is longer than its name, but not
    /// longer than its file name. Only special characters make these two differ.
    /// </remarks>
    internal string Old =>
        (OldPrefix + Staging[StagingPrefix.Length..]) is var old
        && Encoding.UTF8.GetByteCount(Name) < old.Length
        && !Name.All(character => char.IsAsciiLetterOrDigit(character) || character == '_')
            ? old.PadRight(54, '_')
            : old;

    public override string ToString() => $"{Target}.{Name}";

    /// <summary>What a RENAME TABLE makes of the name of a constraint; null unless the server has named it after the table.</summary>
    internal string? Renamed(string constraint, string infix, string table) =>
        constraint.StartsWith(Name + infix, StringComparison.Ordinal) ? table + constraint[Name.Length..] : null;
}
