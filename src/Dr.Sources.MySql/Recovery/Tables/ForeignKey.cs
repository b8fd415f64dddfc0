using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>A foreign key of a table in the target.</summary>
/// <param name="Actions">For example <c> ON DELETE CASCADE</c>; empty if it has none.</param>
internal sealed record ForeignKey(string Schema, string Table, MySqlForeignKeyFacts Facts, string Actions)
{
    public bool IsOf(TablePlan table) => (Schema, Table) == (table.Target, table.Name);

    public bool RefersTo(TablePlan table) => RefersTo(table.Target, table.Name);

    public bool RefersTo(string schema, string table) =>
        (Facts.ReferencedSchema, Facts.ReferencedTable) == (schema, table);

    public bool JoinsLike(ForeignKey other) =>
        Parent() == other.Parent()
        && Facts.Columns.SequenceEqual(other.Facts.Columns)
        && Facts.ReferencedColumns.SequenceEqual(other.Facts.ReferencedColumns);

    /// <summary>The actions that change rows, such as <c>DELETE CASCADE</c>. RESTRICT, NO ACTION and none at all mean the same.</summary>
    public IEnumerable<string> Effects() =>
        Actions
            .Split(" ON ", StringSplitOptions.TrimEntries)
            .Where(action => action.Split(' ') is [_, "CASCADE" or "SET", ..]);

    public string Rules() => string.Join(' ', Effects().Select(action => $"ON {action}").DefaultIfEmpty("RESTRICT"));

    public string Parent() => $"{Facts.ReferencedSchema}.{Facts.ReferencedTable}";

    public string Clause(string name, string parent) =>
        $"ADD CONSTRAINT {Sql.Name(name)} FOREIGN KEY ({Sql.Names(Facts.Columns)}) REFERENCES "
        + $"{(Facts.ReferencedSchema == Schema ? Sql.Name(parent) : Sql.Name(Facts.ReferencedSchema, parent))} ({Sql.Names(Facts.ReferencedColumns)}){Actions}";

    public override string ToString() => $"the foreign key {Facts.Name} of {Schema}.{Table}";
}
