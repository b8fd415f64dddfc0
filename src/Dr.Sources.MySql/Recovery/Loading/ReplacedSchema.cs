using System.Text;
using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Rows;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Loading;

/// <summary>Dumps the tables of a schema that is about to be dropped. It needs no privilege outside that schema.</summary>
internal sealed class ReplacedSchema(TargetServer server, ReplacedData replaced, TimeProvider clock)
{
    private const string Listing = """
        SELECT TABLE_NAME, ENGINE, TABLE_TYPE
        FROM information_schema.TABLES
        WHERE TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED') AND TABLE_SCHEMA = DATABASE()
        """;

    private static readonly TimeSpan s_quiet = TimeSpan.FromSeconds(1);

    private readonly List<Finding> _unread = [];

    public IEnumerable<Finding> Findings =>
        [.. _unread, .. replaced.Report(Codes.Mysql.OldTableKept, "dumps of the replaced tables")];

    /// <param name="attempt">The schema may have changed since an earlier one, so each has its own files.</param>
    /// <exception cref="DrException">The dump cannot be written, or the server has failed.</exception>
    public async Task KeepAsync(string schema, int attempt, CancellationToken cancellationToken)
    {
        await using var session = await server.OpenAsync(cancellationToken);
        await session.ExecuteAsync(
            $"CREATE DATABASE IF NOT EXISTS {Sql.Name(schema)}; USE {Sql.Name(schema)}",
            $"use the schema {schema}",
            cancellationToken
        );
        var columns = await TableColumns.ReadAsync(session, schema, cancellationToken);
        var listed = await session.RowsAsync(Listing, $"list the tables of {schema}", cancellationToken);
        foreach (var row in listed.Where(row => row["TABLE_TYPE"] == "SYSTEM VERSIONED"))
        {
            await RefuseHistoryAsync(session, Sql.Name(schema, row.Text("TABLE_NAME")), cancellationToken);
        }

        var tables = listed
            .Where(row => !TableModel.Elsewhere.Contains(row["ENGINE"], StringComparer.OrdinalIgnoreCase))
            .Select(row => new RowQuery(schema, row.Text("TABLE_NAME"), [.. columns[row.Text("TABLE_NAME")]]));
        var dumped = await DumpAllAsync(tables, $"{schema}.{attempt}", cancellationToken);

        // No lock can be held until the DROP DATABASE, so a client that still writes has to be noticed.
        await Task.Delay(s_quiet, clock, cancellationToken);
        foreach (var (table, digest) in dumped)
        {
            if (await TableDigests.ComputeAsync(session, table, cancellationToken) != digest)
            {
                throw new DrException(
                    ErrorCode.Failed,
                    $"will not drop {schema}: {table.Table} is still being changed, and those changes would be lost",
                    "stop the clients and events that write to it"
                );
            }
        }
    }

    private static async Task RefuseHistoryAsync(
        MySqlSession session,
        string table,
        CancellationToken cancellationToken
    )
    {
        var query = $"SELECT (SELECT COUNT(*) FROM {table} FOR SYSTEM_TIME ALL) - (SELECT COUNT(*) FROM {table})";
        if (await session.ValueAsync(query, $"read the history of {table}", cancellationToken) != "0")
        {
            throw new DrException(
                ErrorCode.Failed,
                $"will not drop {table}: it has the history of its rows, which no point holds",
                "save it with `mariadb-dump --dump-history`, then drop that table"
            );
        }
    }

    private async Task<Dictionary<RowQuery, TableDigest>> DumpAllAsync(
        IEnumerable<RowQuery> tables,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var dumped = new Dictionary<RowQuery, TableDigest>();
        foreach (var table in tables)
        {
            try
            {
                await replaced.KeepAsync(
                    [folder, $"{table.TableName}.sql"],
                    async output => dumped[table] = await DumpAsync(table, output, cancellationToken)
                );
            }
            // A damaged table is a reason to restore.
            catch (DatabaseException exception) when (IsUnreadable(exception))
            {
                _unread.Add(
                    new(
                        Severity.Warning,
                        Codes.Mysql.OldTableKept,
                        $"{table.Schema}.{table.TableName}",
                        $"was replaced, and is NOT kept: {exception.Message}",
                        "its changes after the restored state are lost"
                    )
                );
            }
            catch (DatabaseException exception)
            {
                throw exception.WithHint(
                    $"{exception.Hint}; nothing of {table.Schema} was dropped. If Dr cannot keep {table.TableName}, save it yourself, then drop that table"
                );
            }
        }

        return dumped;
    }

    // The errors of MySQL and MariaDB for a table whose files are missing or corrupt.
    private static bool IsUnreadable(DatabaseException exception) =>
        (int)exception.Number
            is 29
                or 130
                or 144
                or 145
                or 1017
                or 1033
                or 1034
                or 1146
                or 1194
                or 1195
                or 1712
                or 1812
                or 1814
                or 1877
                or 1932;

    // Each table has its own session, because an error amid the rows leaves a session unusable.
    private async Task<TableDigest> DumpAsync(RowQuery table, Stream output, CancellationToken cancellationToken)
    {
        await using var session = await server.OpenAsync(cancellationToken);
        var create = await session.FirstAsync(
            $"SHOW CREATE TABLE {table.Table}",
            $"read {table.Table}",
            cancellationToken
        );
        var head = $"{SessionHeader.Settings("utf8mb4")}{create!.Values[1]};\n{SessionHeader.Settings("binary")}";
        await output.WriteAsync(Encoding.UTF8.GetBytes(head), cancellationToken);
        return await DedicatedThread.RunAsync(() =>
        {
            using var rows = new RowStream(session, table, cancellationToken);
            var inserts = new InsertWriter(table.TableName, table.Columns, output);
            var row = new RowBuffer();
            var digester = new RowDigester();
            while (rows.Read(row))
            {
                digester.Add(row);
                inserts.Add(row);
            }

            inserts.End();
            return digester.SoFar;
        });
    }
}
