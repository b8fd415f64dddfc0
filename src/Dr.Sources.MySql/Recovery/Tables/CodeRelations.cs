using Dr.Errors;
using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Dumps;
using Dr.Sources.MySql.Format.Scripts;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>Decides which triggers the restored tables have, and checks the code that uses the tables, by the names in its text. Pure.</summary>
internal sealed class CodeRelations(IReadOnlyList<TableCopy> copies, LiveSchemas live)
{
    public List<Finding> Findings { get; } = [];

    /// <exception cref="DrException">A trigger would not work, or a copy could change its original.</exception>
    public List<TriggerScript> TriggersOf(TableCopy copy)
    {
        RefuseUnusable(copy);
        var present = (live.Find(copy.Plan.Target)?.Triggers ?? []).ToLookup(trigger =>
            trigger.Table == copy.Plan.Name
        );
        var captured = copy.Script.Triggers.ToList();
        var newer = present[true].Select(TriggerScript.Of).ToList();

        // A mix of both could do the same work twice.
        var keepsNewer =
            newer.Count > 0 && !newer.Exists(trigger => NamesIn(trigger.Body()).Overlaps(LostColumns(copy)));
        var (triggers, others) = keepsNewer ? (newer, captured) : (captured, newer);
        var missing = others.ExceptBy(
            triggers.Select(trigger => keepsNewer ? trigger.Name : trigger.Create),
            trigger => keepsNewer ? trigger.Name : trigger.Create
        );
        foreach (var trigger in missing)
        {
            var message = keepsNewer
                ? $"keeps its present triggers; {trigger.Name} was dropped since the point"
                : $"gets the triggers of the point, and loses the present form of {trigger.Name}";
            Findings.Add(
                new(
                    Severity.Warning,
                    Codes.Mysql.DefinitionDiffers,
                    $"{copy.Plan}",
                    message,
                    "create that trigger again if the application needs it"
                )
            );
        }

        if (
            present[false]
                .FirstOrDefault(other =>
                    triggers.Exists(trigger => trigger.Name == other.Name) && !IsReplaced(copy.Plan.Target, other.Table)
                ) is
            { } taken
        )
        {
            throw KeyRelations.CarriedAway(
                copy.Plan,
                $"its trigger {taken.Name} is on the table {taken.Table}",
                taken.Table!
            );
        }

        return triggers.FindAll(trigger => (keepsNewer && !copy.IsBeside) || IsUsable(copy, trigger));
    }

    /// <returns>The views that read the tables.</returns>
    /// <exception cref="DrException">A view, a routine or another table's trigger uses a column that a copy lacks.</exception>
    public List<string[]> FindViews()
    {
        var users = (
            from model in live.Models
            from code in model.Objects
            where !IsReplaced(model.Name, code.Table)
            let names = NamesIn(code.Sql)
            from copy in copies
            where names.Contains(copy.Plan.Name) && (model.Name == copy.Plan.Target || names.Contains(copy.Plan.Target))
            select (Schema: model.Name, Code: code, Copy: copy, Lost: LostColumns(copy).FirstOrDefault(names.Contains))
        ).ToList();
        return users.Find(user => user.Lost is not null) is { Lost: not null } broken
            ? throw TableRelations.Refusal(
                broken.Copy.Plan,
                $"the {broken.Code.Kind} {broken.Schema}.{broken.Code.Name} uses the column {broken.Lost}, which the table did not have then",
                $"restore the table into another schema and copy its rows, or change that {broken.Code.Kind} first"
            )
            :
            [
                .. users
                    .Where(user => user.Code.Kind == "view")
                    .DistinctBy(user => (user.Schema, user.Code.Name))
                    .Select(user => new[] { user.Schema, user.Code.Name }),
            ];
    }

    private static HashSet<string> NamesIn(string sql) =>
        SqlTokenizer
            .Read(sql, new SqlQuoting(BackslashEscapes: true, AnsiQuotes: true))
            .Where(token => token.IsName)
            .Select(token => token.Name)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);

    private bool IsReplaced(string schema, string? table) =>
        copies.Any(copy => (copy.Plan.Target, copy.Plan.Name) == (schema, table));

    private IEnumerable<string> LostColumns(TableCopy copy) =>
        (live.Find(copy.Plan)?.Definition.Columns.Keys ?? []).Where(column => !copy.Columns.ContainsKey(column));

    private void RefuseUnusable(TableCopy copy)
    {
        var create = copy.Script.Create;
        var model = live.Find(copy.Plan.Target);
        var sequence = copy.Schema.Sequences.FirstOrDefault(sequence =>
            create.Contains($"val({Sql.Name(sequence.Name)})", StringComparison.Ordinal)
            && model?.Sequences.Any(present => present.Name == sequence.Name) != true
        );
        var (why, hint) =
            model?.Views.Concat(model.Sequences).FirstOrDefault(other => other.Name == copy.Plan.Name) is { } other
                ? ($"a {other.Kind} has its name", "rename that first, or restore the table into another schema")
            : sequence is not null
                ? (
                    $"it needs the sequence {sequence.Name}, which {copy.Plan.Target} lacks",
                    "create the sequence there, or restore the whole schema"
                )
            : copy.IsBeside
            && (
                TableModel.Elsewhere.Contains(copy.Facts.Engine, StringComparer.OrdinalIgnoreCase)
                || live.Names.Any(name => create.Contains($"val({Sql.Name(name)}.", StringComparison.Ordinal))
            )
                ? (
                    "its engine or a sequence would let the clone change the original",
                    "read its definition with `dr-restore get`"
                )
            : (null, "");
        if (why is not null)
        {
            throw TableRelations.Refusal(copy.Plan, why, hint);
        }
    }

    private bool IsUsable(TableCopy copy, TriggerScript trigger)
    {
        var names = NamesIn(trigger.Body());
        var subject = $"{copy.Plan}";
        var lacking = FindLacking(copy, names).FirstOrDefault();
        var outside = live
            .Names.Append(copy.Plan.Schema)
            .FirstOrDefault(schema => schema != copy.Plan.Target && OwnSchema.IsNamedIn(trigger.Body(), schema));
        if (copy.IsBeside && (outside is null ? lacking : $"the schema {outside}") is { } needed)
        {
            Findings.Add(
                new(
                    Severity.Notice,
                    Codes.Mysql.DefinitionDiffers,
                    subject,
                    $"the trigger {trigger.Name} is left out, because it uses {needed}, which is not part of the clone"
                )
            );
            return false;
        }

        if (lacking is not null)
        {
            var why = $"its trigger {trigger.Name} uses {lacking}, which no longer exists";
            var hint = "restore that too, or restore the table into another schema and copy its rows";
            Findings.Add(
                copy.Plan.Exists
                    ? throw TableRelations.Refusal(copy.Plan, why, hint)
                    : new(Severity.Warning, Codes.Mysql.DefinitionDiffers, subject, why, hint)
            );
        }

        return true;
    }

    // What the point has under these names, and the target will not have.
    private IEnumerable<string> FindLacking(TableCopy copy, HashSet<string> names)
    {
        var schema = copy.Schema;
        var model = live.Find(copy.Plan.Target);
        var present = (model?.Objects.Select(code => code.Name) ?? [])
            .Concat(model?.Tables.Select(table => table.Name) ?? [])
            .Concat(copy.Columns.Keys)
            .ToHashSet();
        var used = schema
            .Tables.Where(table => names.Contains(table.Name) && !IsReplaced(copy.Plan.Target, table.Name))
            .ToList();
        return used.Select(table => table.Name)
            .Concat(
                schema
                    .Views.Concat(schema.Routines)
                    .Concat(schema.Sequences)
                    .Select(code => code.Name)
                    .Where(names.Contains)
            )
            .Where(name => !present.Contains(name))
            .Concat(
                from table in used
                from column in table.Columns
                where
                    names.Contains(column.Name)
                    && !copy.Columns.ContainsKey(column.Name)
                    && live.Find(copy.Plan.Target, table.Name)?.Definition.Columns.ContainsKey(column.Name) == false
                select $"{table.Name}.{column.Name}"
            );
    }
}
