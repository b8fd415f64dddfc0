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
    private const string Check = """
        client=$1
        sql() { "$client" --no-defaults --socket=socket --user=root --default-character-set=utf8mb4 --binary-mode --batch --skip-column-names "$@"; }
        until [ -S socket ] && sql --execute='DO 1' 2>/dev/null; do sleep 0.1; done
        tables="FROM information_schema.tables WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema NOT IN ('information_schema', 'performance_schema')"
        quoted() { echo "'\`', REPLACE($1, '\`', '\`\`'), '\`'"; }
        sql --raw >statements --execute="SELECT CONCAT('CHECK TABLE ', $(quoted table_schema), '.', $(quoted table_name), ';') $tables
          AND CONCAT(table_schema, '.', table_name) NOT IN ('mysql.general_log', 'mysql.slow_log')" &&
          sql --execute="SELECT COUNT(*) $tables AND table_schema NOT IN ('mysql', 'sys')" && sql <statements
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
                "CHECK TABLE found damage",
                $"{table.Key}: {string.Join("; ", table.Select(row => row.Text))}"
            );
        return EngineVerdict.Worst(problems) with { Tables = long.TryParse(lines[0], out var tables) ? tables : null };
    }
}
