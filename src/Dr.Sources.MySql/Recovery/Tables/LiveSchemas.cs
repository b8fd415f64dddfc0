using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>The schemas of the target that have some tables, refer to them, or that they refer to.</summary>
/// <param name="Names">Of all schemas on the server.</param>
internal sealed record LiveSchemas(IReadOnlyList<SchemaModel> Models, IReadOnlyList<string> Names)
{
    public IReadOnlyList<ForeignKey> Keys =>
        field ??= [
            .. from model in Models
            from table in model.Tables
            from key in table.ForeignKeys
            select new ForeignKey(model.Name, table.Name, key, table.Definition.ActionsOf(key.Name)),
        ];

    /// <exception cref="Errors.DrException">A definition cannot be read.</exception>
    public static async Task<LiveSchemas> ReadAsync(
        MySqlSession session,
        IReadOnlyList<TableCopy> copies,
        MySqlInventory inventory,
        CancellationToken cancellationToken
    )
    {
        var targets = copies.Select(copy => copy.Plan.Target).Distinct().ToList();
        var views = string.Join(
            " OR ",
            targets.Select(target => $"LOCATE({Sql.Text($"{Sql.Name(target)}.")}, CAST(VIEW_DEFINITION AS BINARY)) > 0")
        );
        var answers = await session.AnswersAsync(
            [
                "SELECT SCHEMA_NAME FROM information_schema.SCHEMATA",
                $"SELECT DISTINCT TABLE_SCHEMA FROM information_schema.KEY_COLUMN_USAGE WHERE REFERENCED_TABLE_SCHEMA IN ({Sql.Texts(targets)})",
                $"SELECT DISTINCT TABLE_SCHEMA FROM information_schema.VIEWS WHERE TABLE_SCHEMA NOT IN ('mysql', 'sys') AND ({views})",
            ],
            _ => "find the schemas that refer to the tables",
            cancellationToken
        );
        var names = answers[0].Select(row => row.Values[0]!).ToList();
        var models = new List<SchemaModel>();
        var related = answers
            .Skip(1)
            .SelectMany(rows => rows)
            .Select(row => row.Values[0]!)
            .Concat(copies.SelectMany(copy => copy.KeysIn(inventory)).Select(key => key.Facts.ReferencedSchema));
        foreach (var schema in targets.Union(related).Intersect(names))
        {
            models.Add(await new SchemaReader(session) { TriesViews = false }.ReadAsync(schema, cancellationToken));
        }

        return new LiveSchemas(models, names);
    }

    public SchemaModel? Find(string schema) => Models.FirstOrDefault(model => model.Name == schema);

    public TableModel? Find(string schema, string table) =>
        Find(schema)?.Tables.FirstOrDefault(model => model.Name == table);

    public TableModel? Find(TablePlan table) => Find(table.Target, table.Name);
}
