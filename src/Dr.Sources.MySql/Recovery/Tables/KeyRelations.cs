using Dr.Errors;
using Dr.Findings;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>Decides which foreign keys the restored tables have, and checks those at both ends. Pure.</summary>
internal sealed class KeyRelations(IReadOnlyList<TableCopy> copies, LiveSchemas live, MySqlInventory inventory)
{
    public List<Finding> Findings { get; } = [];

    /// <exception cref="DrException">A key would not work.</exception>
    public List<ForeignKey> Decide()
    {
        var others = live.Keys.Where(key => !copies.Any(copy => key.IsOf(copy.Plan))).ToList();
        var keys = new List<ForeignKey>();
        foreach (var copy in copies)
        {
            var own = copy.KeysIn(inventory)
                .Where(key => IsKept(copy, key, others))
                .Select(key => WithRules(copy, key))
                .ToList();
            var incoming = others.FindAll(key => key.RefersTo(copy.Plan));
            own.Concat(incoming).ToList().ForEach(key => RefuseMismatch(copy.Plan, key));
            keys.AddRange([.. own, .. incoming]);
            FindDetached(copy, others);
        }

        return keys;
    }

    // An older rule that deletes or changes rows must not take the place of one that protects them.
    private ForeignKey WithRules(TableCopy copy, ForeignKey key)
    {
        var present = live.Keys.FirstOrDefault(other => other.IsOf(copy.Plan) && other.JoinsLike(key));
        if (live.Find(copy.Plan) is null || (present?.Effects() ?? []).SequenceEqual(key.Effects()))
        {
            return key;
        }

        if (present is not null && !present.Effects().Except(key.Effects()).Any())
        {
            Findings.Add(
                new(
                    Severity.Notice,
                    Codes.Mysql.DefinitionDiffers,
                    $"{copy.Plan}",
                    $"{key} keeps its newer, stricter rule {present.Rules()}; the restored state had {key.Rules()}",
                    "alter the key if you want the older rule"
                )
            );
            return key with { Actions = present.Actions };
        }

        Findings.Add(
            new(
                Severity.Warning,
                Codes.Mysql.DefinitionDiffers,
                $"{copy.Plan}",
                $"{key} has its older rule {key.Rules()} again, in place of {present?.Rules() ?? "no such key"}",
                "if the application needs the newer rule, apply its migration again"
            )
        );
        return key;
    }

    private bool IsKept(TableCopy copy, ForeignKey key, List<ForeignKey> others)
    {
        if (
            others.Find(other =>
                other.Schema == key.Schema
                && other.Facts.Name.Equals(key.Facts.Name, StringComparison.OrdinalIgnoreCase)
            ) is
            { } taken
        )
        {
            throw CarriedAway(
                copy.Plan,
                $"the name of its foreign key {key.Facts.Name} belongs to {taken.Schema}.{taken.Table}",
                taken.Table
            );
        }

        var hasParent = ColumnsOf(key.Facts.ReferencedSchema, key.Facts.ReferencedTable) is not null;
        if (copy.IsBeside && !(hasParent && inventory.Schemas.Values.Contains(key.Facts.ReferencedSchema)))
        {
            Findings.Add(
                new(
                    Severity.Notice,
                    Codes.Mysql.DefinitionDiffers,
                    $"{copy.Plan}",
                    $"the foreign key {key.Facts.Name} is left out, because its parent is not part of the clone"
                )
            );
            return false;
        }

        // A table that is missing anyway is restored, and reported as mysql.parent-missing.
        return hasParent || !copy.Plan.Exists
            ? true
            : throw TableRelations.Refusal(
                copy.Plan,
                $"its foreign key {key.Facts.Name} refers to {key.Parent()}, which no longer exists",
                $"restore {key.Parent()} in the same command"
            );
    }

    private void RefuseMismatch(TablePlan table, ForeignKey key)
    {
        var child = ColumnsOf(key.Schema, key.Table)!;
        var parent = ColumnsOf(key.Facts.ReferencedSchema, key.Facts.ReferencedTable);
        foreach (var (from, to) in key.Facts.Columns.Zip(parent is null ? [] : key.Facts.ReferencedColumns))
        {
            var own = TypeOf(child.GetValueOrDefault(from));
            var other = TypeOf(parent!.GetValueOrDefault(to));
            if (own != other)
            {
                throw TableRelations.Refusal(
                    table,
                    $"{key} would join {from} ({own}) to {key.Parent()}.{to} ({other}); the schema has changed since",
                    $"restore {(key.IsOf(table) ? key.Parent() : $"{key.Schema}.{key.Table}")} in the same command, or restore the table into another schema and copy its rows"
                );
            }
        }
    }

    // The keys that referred to the table in the point. They follow a RENAME, and must be dropped before a DROP TABLE.
    private void FindDetached(TableCopy copy, List<ForeignKey> others)
    {
        var referring =
            from table in copy.Schema.Tables
            where
                live.Find(copy.Plan.Target, table.Name) is not null
                && !copies.Any(other => (other.Plan.Target, other.Plan.Name) == (copy.Plan.Target, table.Name))
                && !copy.IsBeside
            from key in table.ForeignKeys
            where (key.ReferencedSchema, key.ReferencedTable) == (copy.Plan.Schema, copy.Plan.Name)
            select new ForeignKey(copy.Plan.Target, table.Name, key, "");
        foreach (var key in referring)
        {
            var present = others.FindAll(other =>
                (other.Schema, other.Table) == (key.Schema, key.Table)
                && other.Facts.Columns.SequenceEqual(key.Facts.Columns)
            );
            if (present.Count == 0)
            {
                Findings.Add(
                    new(
                        Severity.Warning,
                        Codes.Mysql.DefinitionDiffers,
                        $"{key.Schema}.{key.Table}",
                        $"{key}, which referred to {copy.Plan}, was dropped since the point",
                        "add it again, or restore that table too"
                    )
                );
            }
            else if (!present.Exists(other => other.RefersTo(copy.Plan)))
            {
                throw CarriedAway(
                    copy.Plan,
                    $"{key} now refers to {present[0].Parent()}",
                    present[0].Facts.ReferencedTable
                );
            }
        }
    }

    public static DrException CarriedAway(TablePlan table, string why, string holder) =>
        TableRelations.Refusal(
            table,
            $"{why}, probably after a RENAME",
            $"rename {holder} back to {table.Name} and restore over it; to keep its rows, first copy them with CREATE TABLE … SELECT"
        );

    // As the table will be after the swap; null if there will be none.
    private IReadOnlyDictionary<string, string>? ColumnsOf(string schema, string table) =>
        copies.FirstOrDefault(copy => (copy.Plan.Target, copy.Plan.Name) == (schema, table))?.Columns
        ?? live.Find(schema, table)?.Definition.Columns;

    // Strings may differ in their length. The server checks the rest when it adds the key.
    private static string TypeOf(string? column) =>
        column is null ? "missing"
        : TableText.TypeOf(column) is var type && type.EndsWith("int", StringComparison.Ordinal)
            ? type + (SqlMask.Of(column).Contains(" unsigned", StringComparison.Ordinal) ? " unsigned" : "")
        : "not an integer";
}
