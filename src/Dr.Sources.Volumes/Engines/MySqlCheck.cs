using Dr.Infrastructure.Confinement;
using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Volumes.Engines;

/// <summary>Recovers the MySQL or MariaDB server in <c>data</c>, and runs <c>CHECK TABLE</c> on all its tables.</summary>
internal static class MySqlCheck
{
    // Without its grant tables, a server loads no plugin, component or function that its data names, and runs no event.
    private const string Serve = """
        rm -rf socket* data/mysqld-auto.cnf data/*.info data/*.my || exit 125
        server=$1; shift
        exec "$server" --no-defaults --datadir="$PWD/data" --tmpdir="$PWD" --socket=../socket --pid-file="$PWD/pid" --skip-networking --skip-grant-tables \
          --skip-log-bin --loose-skip-slave-start --loose-skip-replica-start --loose-mysqlx=OFF --loose-persisted-globals-load=OFF --loose-performance-schema=OFF \
          --innodb-use-native-aio=OFF --innodb-buffer-pool-size=256M --innodb-buffer-pool-load-at-startup=OFF "$@"
        """;

    // With --binary-mode, the client takes no name for a command of its own. Log tables are appended to while they are copied.
    // CHECK TABLE only counts the entries of an index, so the values in each plain index are compared with those in the rows.
    private const string Check = """
        client=$1
        sql() { "$client" --no-defaults --socket=socket --user=root --default-character-set=utf8mb4 --binary-mode --batch --skip-column-names "$@"; }
        until [ -S socket ] && sql --execute='DO 1' 2>/dev/null; do sleep 0.1; done
        tables="FROM information_schema.tables WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema NOT IN ('information_schema', 'performance_schema')"
        quoted() { echo "'\`', REPLACE($1, '\`', '\`\`'), '\`'"; }
        table="$(quoted table_schema), '.', $(quoted table_name)"
        sql --raw >statements --execute="SET group_concat_max_len = 1000000;
          SELECT CONCAT('CHECK TABLE ', $table, ';') $tables AND CONCAT(table_schema, '.', table_name) NOT IN ('mysql.general_log', 'mysql.slow_log');
          SELECT CONCAT('SELECT ', QUOTE(CONCAT(table_schema, '.', table_name)), ', 1, ''status'', IF((SELECT CONCAT_WS(1, ', GROUP_CONCAT(digest ORDER BY name),
            ') FROM ', $table, ' USE INDEX ()) = CONCAT_WS(1, ', GROUP_CONCAT('(SELECT ', digest, ' FROM ', $table, ' FORCE INDEX (', name, '))' ORDER BY name),
            '), ''OK'', ''an index differs from the rows'');')
          FROM (SELECT table_schema, table_name, CONCAT($(quoted index_name)) AS name,
              CONCAT('SUM(CRC32(CONCAT_WS(1, ', GROUP_CONCAT('CAST(', $(quoted column_name), ' AS BINARY)'), ')))') AS digest
            FROM information_schema.statistics
            WHERE index_name <> 'PRIMARY' AND index_type = 'BTREE' /*!80000 AND is_visible = 'YES' */ /*M!100600 AND ignored = 'NO' */
              AND (table_schema, table_name) IN (SELECT table_schema, table_name $tables AND engine = 'InnoDB' AND table_schema <> 'mysql')
            GROUP BY CAST(table_schema AS BINARY), CAST(table_name AS BINARY), table_schema, table_name, index_name
            HAVING COUNT(sub_part) = 0 AND COUNT(column_name) = COUNT(*)) AS indexes
          WHERE (table_schema, table_name) NOT IN (SELECT table_schema, table_name FROM information_schema.columns WHERE extra LIKE 'VIRTUAL%')
          GROUP BY CAST(table_schema AS BINARY), CAST(table_name AS BINARY), table_schema, table_name" &&
          sql --execute="SELECT COUNT(*) $tables AND table_schema NOT IN ('mysql', 'sys')" || exit
        sql --force <statements; sql --execute='DO (SELECT COUNT(*) FROM mysql.user), (SELECT COUNT(*) FROM mysql.db)'; sql --execute='DO 1'
        """;

    // What a server says if it needs an option that its files do not show. Without its binary log, it cannot decide on prepared transactions.
    private static readonly (string Message, string Option)[] s_options =
    [
        ("Different lower_case_table_names", "--lower-case-table-names=1"),
        ("--tc-heuristic-recover", "--tc-heuristic-recover=ROLLBACK"),
    ];

    public static async Task<EngineVerdict> RunAsync(
        ConfinedFolder folder,
        RequiredServer programs,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var (server, client) = await ServeAsync();
        foreach (
            var (_, option) in s_options.Where(known =>
                server?.Error.Contains(known.Message, StringComparison.Ordinal) == true
            )
        )
        {
            (server, client) = await ServeAsync(option);

            // A heuristic recovery ends the server.
            (server, client) =
                server is not null && option == s_options[^1].Option ? await ServeAsync() : (server, client);
        }

        return server is not null
            ? EngineVerdict.Of("its server did not recover, or ended during the check", server)
            : Evaluate(client!);

        Task<(HostResult? Server, HostResult? Client)> ServeAsync(params string[] options) =>
            ConfinedServer.RunAsync(
                stop => folder.RunAsync(Serve, [programs.Path!, .. options], stop),
                stop => folder.RunClientAsync(Check, [programs.Client!], stop),
                clock,
                cancellationToken
            );
    }

    private static EngineVerdict Evaluate(HostResult result)
    {
        if (!result.Succeeded)
        {
            return EngineVerdict.Of("its tables cannot be read", result);
        }

        // Each row has the table, the operation, the type of the message, and the message. The last one of a table is its status.
        var lines = result.Output.Split('\n');
        var problems =
            from line in lines.Skip(1)
            let fields = line.Split('\t')
            where fields.Length == 4
            group (Type: fields[2].ToUpperInvariant(), Text: fields[3]) by fields[0] into table
            where table.Any(row => row is ("ERROR", _) or ("STATUS", not ("OK" or "Table is already up to date")))
            select EngineVerdict.Of(
                "a table failed its check",
                $"{table.Key}: {string.Join("; ", table.Select(row => row.Text))}"
            );
        var errors = result
            .Error.Split('\n')
            .Where(line => line.StartsWith("ERROR", StringComparison.Ordinal))
            .Select(line => EngineVerdict.Of("a table cannot be read", line));
        return EngineVerdict.Worst(problems.Concat(errors)) with
        {
            Tables = long.TryParse(lines[0], out var tables) ? tables : null,
        };
    }
}
