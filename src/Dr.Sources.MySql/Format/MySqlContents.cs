using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Manifests;

namespace Dr.Sources.MySql.Format;

/// <summary>The encrypted facts about a captured server: <c>sources.mysql</c> in the contents.</summary>
public sealed record MySqlContents(IReadOnlyList<MySqlSchemaFacts> Schemas)
{
    /// <summary>Null if the point has no MySQL source.</summary>
    /// <exception cref="IntegrityException">The section cannot be parsed.</exception>
    public static MySqlContents? Of(Contents contents) =>
        SourceFacts.Read<MySqlContents>(contents.Sources, MySqlFacts.SourceName, $"the contents of {contents.Id}");

    /// <param name="name">As <c>schema.table</c>. Both names may contain dots.</param>
    public (MySqlSchemaFacts Schema, MySqlTableFacts Table)? FindTable(string name) =>
        (
            from schema in Schemas
            from table in schema.Tables
            where $"{schema.Name}.{table.Name}" == name
            select ((MySqlSchemaFacts, MySqlTableFacts)?)(schema, table)
        ).FirstOrDefault();

    public JsonObject ToJson() => SourceFacts.ToJson(this);
}
