using Dr.Findings;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Definitions;

/// <summary>
/// Reports definitions that refer to a renamed schema by its old name. Server-generated qualifiers are removed at capture;
/// user-written ones are kept. Pure.
/// </summary>
internal static class OldNames
{
    /// <param name="model">A restored schema.</param>
    /// <param name="schemas">All that the run restores.</param>
    public static IEnumerable<Finding> In(SchemaModel model, IReadOnlyList<SchemaPlan> schemas) =>
        [
            .. Find(model.Name, "table", model.Tables.Select(table => (table.Name, table.Definition.Sql)), schemas),
            .. In(model.Name, model.Objects.Where(item => item.Broken is null), schemas),
        ];

    /// <inheritdoc cref="In(SchemaModel, IReadOnlyList{SchemaPlan})"/>
    public static IEnumerable<Finding> In(
        string schema,
        IEnumerable<StoredObject> objects,
        IReadOnlyList<SchemaPlan> schemas
    ) =>
        objects
            .GroupBy(item => item.Kind)
            .SelectMany(kind => Find(schema, kind.Key, kind.Select(item => (item.Name, item.Sql)), schemas));

    private static IEnumerable<Finding> Find(
        string schema,
        string kind,
        IEnumerable<(string Name, string Sql)> definitions,
        IReadOnlyList<SchemaPlan> schemas
    ) =>
        from definition in definitions
        from renamed in schemas
        where renamed.Name != renamed.Target && OwnSchema.IsNamedIn(definition.Sql, renamed.Name)
        select new Finding(
            Severity.Warning,
            Codes.Mysql.OldSchemaNamed,
            $"{schema}.{definition.Name}",
            $"the {kind} names the schema {renamed.Name}, which was restored as {renamed.Target}: it still uses the old schema, or fails",
            $"check its definition, and recreate it with {renamed.Target} if needed; or restore the schema under its original name"
        );
}
