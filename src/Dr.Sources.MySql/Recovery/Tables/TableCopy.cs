using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>A table that is restored, as the point has it.</summary>
internal sealed record TableCopy(TablePlan Plan, MySqlSchemaFacts Schema, MySqlTableFacts Facts, TableScript Script)
{
    /// <summary>It goes into another schema, and must not be able to change the original.</summary>
    public bool IsBeside => Plan.Target != Plan.Schema;

    /// <summary>By name: the definition of each column.</summary>
    public IReadOnlyDictionary<string, string> Columns => field ??= TableText.Parse(Script.Create).Columns();

    public static async Task<List<TableCopy>> ReadAsync(
        PointScripts scripts,
        IEnumerable<TablePlan> tables,
        CancellationToken cancellationToken
    )
    {
        var copies = new List<TableCopy>();
        foreach (var table in tables)
        {
            var schema = await scripts.SchemaAsync(table.Schema, cancellationToken);
            var script = await TableScript.ReadAsync(scripts, schema, table.Name, cancellationToken);
            copies.Add(new(table, schema, schema.Tables.Single(facts => facts.Name == table.Name), script));
        }

        return copies;
    }

    /// <summary>Its foreign keys, with the schemas under their names in the target.</summary>
    public IEnumerable<ForeignKey> KeysIn(MySqlInventory inventory) =>
        Facts.ForeignKeys.Zip(
            (Script.ForeignKeys ?? "").Split(",\n  ADD "),
            (key, clause) =>
                new ForeignKey(
                    Plan.Target,
                    Plan.Name,
                    key with
                    {
                        ReferencedSchema = inventory.NameOf(key.ReferencedSchema),
                    },
                    clause[(clause.LastIndexOf(')') + 1)..]
                )
        );

    /// <summary>
    /// Its check constraints that need a temporary name, because MySQL keeps their names unique in a schema. It renames those
    /// that it has named itself together with their table.
    /// </summary>
    public IEnumerable<(string Item, string Name, string Temporary)> ChecksOf(TableText create) =>
        from item in create.Items.Where(item => item.StartsWith("CONSTRAINT ", StringComparison.Ordinal)).Index()
        let name = SqlScan.Names(item.Item).First()
        select (
            item.Item,
            name,
            Plan.Renamed(name, "_chk_", Plan.Staging) ?? (Plan.Exists ? $"{Plan.Staging}_check{item.Index}" : name)
        );
}
