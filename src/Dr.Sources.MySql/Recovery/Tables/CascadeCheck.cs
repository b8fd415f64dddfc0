using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>Names the tables that lost rows or references when rows of a restored table were deleted, and are not restored with it.</summary>
internal static class CascadeCheck
{
    /// <summary>The keys through which a deletion in the table changes tables that are not restored. Pure.</summary>
    public static List<ForeignKey> KeysOf(TablePlan table, TableRelations relations, LiveSchemas live)
    {
        var keys = live
            .Keys.Where(key => !relations.IsRestored(key) && (Has(key, "CASCADE") || Has(key, "SET NULL")))
            .ToList();
        var found = keys.FindAll(key => key.RefersTo(table));
        for (var index = 0; index < found.Count; index++)
        {
            var parent = found[index];
            found.AddRange([
                .. keys.Where(key => Has(parent, "CASCADE") && key.RefersTo(parent.Schema, parent.Table)).Except(found),
            ]);
        }

        return found;
    }

    public static string TablesOf(IEnumerable<ForeignKey> keys) =>
        string.Join(", ", keys.Select(key => $"{key.Schema}.{key.Table}").Distinct());

    /// <summary>Before the swap: counts the rows that return.</summary>
    public static async Task<List<Finding>> RunAsync(
        MySqlSession session,
        TableRelations relations,
        LiveSchemas live,
        CancellationToken cancellationToken
    )
    {
        var findings = new List<Finding>();
        foreach (var table in relations.Tables.Where(table => live.Find(table) is not null))
        {
            if (KeysOf(table, relations, live) is not [var first, ..] keys)
            {
                continue;
            }

            var columns = first.Facts.ReferencedColumns.Select(Sql.Name).ToList();
            var row = await session.FirstAsync(
                $"SELECT COUNT(*) AS returning_rows FROM {Sql.Name(table.Target, table.Staging)} s WHERE NOT EXISTS "
                    + $"(SELECT 1 FROM {Sql.Name(table.Target, table.Name)} l WHERE {string.Join(" AND ", columns.Select(column => $"l.{column} <=> s.{column}"))})",
                $"count the rows that return to {table}",
                cancellationToken
            );
            if (row!.Number("returning_rows") is > 0 and var count)
            {
                findings.Add(
                    new Finding(
                        Severity.Warning,
                        Codes.Mysql.CascadeNotUndone,
                        $"{table}",
                        $"{HumanText.Count(count, "deleted row")} returned, but not what their deletion removed by cascade from {TablesOf(keys)}",
                        "restore those tables to the same moment too; the binary log does not show whether they lost rows"
                    )
                );
            }
        }

        return findings;
    }

    private static bool Has(ForeignKey key, string action) =>
        key.Actions.Contains($"ON DELETE {action}", StringComparison.Ordinal);
}
