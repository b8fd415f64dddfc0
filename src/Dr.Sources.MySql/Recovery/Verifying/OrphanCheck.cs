using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using MySqlConnector;

namespace Dr.Sources.MySql.Recovery.Verifying;

/// <summary>Counts rows whose parent is missing. The load adds foreign keys with checks off, so the server never validates them.</summary>
internal sealed class OrphanCheck(string schema, string table, MySqlForeignKeyFacts key)
{
    public async Task<(long Count, Finding Finding)?> FindAsync(
        MySqlSession session,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var row = await session.FirstAsync(Question(), $"look for orphans of {key.Name}", cancellationToken);
            return row?.Number("orphans") is > 0 and var count ? (count, Orphaned(count)) : null;
        }
        catch (DatabaseException exception)
            when (exception.Number is MySqlErrorCode.NoSuchTable or MySqlErrorCode.UnknownDatabase)
        {
            return (0, Alone());
        }
    }

    // A row with NULL in any key column needs no parent.
    private string Question()
    {
        var child = key.Columns.Select(column => $"c.{Sql.Name(column)}").ToList();
        var parent = key.ReferencedColumns.Select(column => $"p.{Sql.Name(column)}");
        var known = string.Join(" AND ", child.Select(column => $"{column} IS NOT NULL"));
        var match = string.Join(" AND ", parent.Zip(child, (left, right) => $"{left} = {right}"));
        return $"SELECT COUNT(*) AS orphans FROM {Sql.Name(schema, table)} c WHERE {known} AND NOT EXISTS "
            + $"(SELECT 1 FROM {Sql.Name(key.ReferencedSchema, key.ReferencedTable)} p WHERE {match})";
    }

    private Finding Alone() =>
        new(
            Severity.Warning,
            Codes.Mysql.ParentMissing,
            $"{schema}.{table}",
            $"{key.Name} refers to {key.ReferencedSchema}.{key.ReferencedTable}, which is not on this server: nothing can be written to the table",
            "restore that schema too (mysql.schemas of the cluster in dr.yaml), or drop the foreign key"
        );

    private Finding Orphaned(long count) =>
        new(
            Severity.Warning,
            Codes.Mysql.Orphans,
            $"{schema}.{table}",
            $"{count} rows have no parent in {key.ReferencedTable} ({key.Name}); if the digests match, they were already orphans at capture",
            "find the cause on the old server; the foreign key prevents new orphans"
        );
}
