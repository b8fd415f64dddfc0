using Dr.Findings;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>Finds the columns, indexes and constraints of a live table that its copy lacks, or defines differently. Pure.</summary>
internal static class NewerDefinitions
{
    /// <param name="isSameServer">If false, only names can be compared.</param>
    public static IEnumerable<Finding> Of(
        TableCopy copy,
        LiveSchemas live,
        IEnumerable<ForeignKey> restored,
        bool isSameServer
    )
    {
        if (live.Find(copy.Plan) is not { } table || table.Definition.Digest == copy.Facts.Definition)
        {
            return [];
        }

        var own = TableText
            .Parse(copy.Script.Create)
            .Items.Concat(copy.Script.Indexes.SelectMany(statement => statement.Split("\n  ADD ").Skip(1)))
            .Select(item => Comparable(item.TrimEnd(',')))
            .ToHashSet();
        var lost = table
            .Definition.Items.Where(item => !own.Contains(Comparable(item)))
            .Select(Describe)
            .Concat(
                live.Keys.Where(key =>
                        key.IsOf(copy.Plan)
                        && !restored.Any(other => other.Facts.Name == key.Facts.Name && other.JoinsLike(key))
                    )
                    .Select(key => $"the foreign key {key.Facts.Name}")
            )
            .ToList();
        return lost.Count == 0
            ? []
            :
            [
                new Finding(
                    Severity.Warning,
                    Codes.Mysql.DefinitionDiffers,
                    $"{copy.Plan}",
                    $"the restored table has its older definition, without the present form of {string.Join(", ", lost)}",
                    "if the application needs these, apply its migrations to the table again"
                ),
            ];

        string Comparable(string item) =>
            isSameServer ? TableDefinition.ImpliedCharset().Replace(item, "") : Describe(item);
    }

    // Without its text, which may have a default value.
    private static string Describe(string item) =>
        item.StartsWith("PRIMARY KEY", StringComparison.Ordinal)
            ? "the primary key"
            : $"the {(TableText.IsColumn(item) ? "column" : item.StartsWith("CONSTRAINT", StringComparison.Ordinal) ? "constraint" : "index")} {SqlScan.Names(item).FirstOrDefault()}";
}
