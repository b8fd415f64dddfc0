using Dr.Sources.Volumes.Databases;
using MySqlConnector;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>Waits for the server of <c>serve.sh</c>, and checks all its tables.</summary>
internal sealed class TableInspection(TimeProvider clock)
{
    private const string FromTables = """
        FROM information_schema.tables
        WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED', 'SEQUENCE') AND table_schema NOT IN ('information_schema', 'performance_schema')
        """;

    // Log tables are appended to while they are copied.
    public const string Tables = $"""
        SELECT table_schema, table_name, engine, table_type
        {FromTables} AND CONCAT(table_schema, '.', table_name) NOT IN ('mysql.general_log', 'mysql.slow_log')
        """;

    // The column is NULL unless the index has its whole value.
    private const string IndexColumns = """
        SELECT table_schema, table_name, index_name, IF(sub_part IS NULL, column_name, NULL)
        FROM information_schema.statistics
        WHERE index_name <> 'PRIMARY' AND index_type = 'BTREE' /*!80000 AND is_visible = 'YES' */ /*M!100600 AND ignored = 'NO' */
        """;

    private const string WithVirtualColumns =
        "SELECT table_schema, table_name FROM information_schema.columns WHERE extra LIKE 'VIRTUAL%'";

    // The server has started without reading its grant tables.
    private const string ReadGrants = "DO (SELECT COUNT(*) FROM mysql.user), (SELECT COUNT(*) FROM mysql.db)";

    /// <summary>What it has found so far. It has <see cref="EngineVerdict.Tables"/> at the end.</summary>
    public EngineVerdict Verdict { get; private set; } = EngineVerdict.Passed;

    /// <exception cref="MySqlException">The tables cannot be listed, or the server has ended.</exception>
    public async Task RunAsync(string sockets, CancellationToken cancellationToken)
    {
        await using var connection = await WaitForServerAsync(sockets, cancellationToken);
        var tables = await QueryAsync(connection, Tables, cancellationToken);
        var columns = (await QueryAsync(connection, IndexColumns, cancellationToken)).ToLookup(NameOf);
        var computed = (await QueryAsync(connection, WithVirtualColumns, cancellationToken)).Select(NameOf).ToHashSet();
        foreach (var table in tables)
        {
            var name = NameOf(table);
            await CheckAsync(connection, name, $"CHECK TABLE {name}", cancellationToken);

            // CHECK TABLE does not read the pages of long values.
            if (table is [_, _, "InnoDB", not "SEQUENCE"])
            {
                await CheckAsync(connection, name, $"CHECKSUM TABLE {name} EXTENDED", cancellationToken);
            }

            if (
                table is [not "mysql", _, "InnoDB", _]
                && !computed.Contains(name)
                && Comparison(name, columns[name]) is { } comparison
            )
            {
                await CheckAsync(connection, name, comparison, cancellationToken);
            }
        }

        await CheckAsync(connection, "the accounts", ReadGrants, cancellationToken);
        Verdict = Verdict with
        {
            Tables = tables.Count(table => table[0] is not ("mysql" or "sys") && table[3] != "SEQUENCE"),
        };
    }

    /// <summary>Waits for the server, and runs one query.</summary>
    public async Task<List<string[]>> QueryAsync(string sockets, string sql, CancellationToken cancellationToken)
    {
        await using var connection = await WaitForServerAsync(sockets, cancellationToken);
        return await QueryAsync(connection, sql, cancellationToken);
    }

    /// <summary><c>CHECK TABLE</c> only counts the entries of an index, so this statement compares their values with the rows.</summary>
    /// <returns>Null if the table has no plain index.</returns>
    private static string? Comparison(string table, IEnumerable<string[]> columns)
    {
        var indexes = columns.GroupBy(row => row[2], row => row[3]).Where(index => !index.Contains("")).ToList();
        if (indexes.Count == 0)
        {
            return null;
        }

        var ofRows = string.Join(", ", indexes.Select(DigestOf));
        var ofIndexes = indexes.Select(index =>
            $"(SELECT {DigestOf(index)} FROM {table} FORCE INDEX ({Quote(index.Key)}))"
        );
        return $"""
            SELECT '', '', 'status', IF(
              (SELECT CONCAT_WS(1, {ofRows}) FROM {table} USE INDEX ()) = CONCAT_WS(1, {string.Join(", ", ofIndexes)}),
              'OK', 'an index differs from the rows')
            """;

        static string DigestOf(IEnumerable<string> index)
        {
            var values = string.Join(", ", index.Select(column => $"CAST({Quote(column)} AS BINARY)"));
            return $"SUM(CRC32(CONCAT_WS(1, {values})))";
        }
    }

    /// <param name="sql">Fails, or may return rows as <c>CHECK TABLE</c> does: the table, the operation, a type and a message.</param>
    private async Task CheckAsync(
        MySqlConnection connection,
        string table,
        string sql,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var rows = await QueryAsync(connection, sql, cancellationToken);
            if (rows.Exists(IsProblem))
            {
                Add("a table failed its check", string.Join("; ", rows.Select(row => row[3])));
            }
        }
        catch (MySqlException error) when (error.SqlState is not null)
        {
            Add("a table cannot be read", error.Message);
        }

        void Add(string reason, string problem) =>
            Verdict = EngineVerdict.Worst([Verdict, MySqlCheck.Problems.Evaluate(reason, $"{table}: {problem}")]);

        static bool IsProblem(string[] row) =>
            row is [_, _, var type, var message]
            && (type.ToUpperInvariant(), message)
                is
                    ("ERROR", _)
                    or
                    ("STATUS", not ("OK" or "Table is already up to date"));
    }

    private async Task<MySqlConnection> WaitForServerAsync(string sockets, CancellationToken cancellationToken)
    {
        var options = new MySqlConnectionStringBuilder
        {
            ConnectionProtocol = MySqlConnectionProtocol.UnixSocket,
            Server = $"{sockets}/socket",
            UserID = "root",
            SslMode = MySqlSslMode.None,
            // The server must not be able to ask for a file of Dr, or to send it elsewhere.
            AllowLoadLocalInfile = false,
            ServerRedirectionMode = MySqlServerRedirectionMode.Disabled,
            AllowUserVariables = true,
            Pooling = false,
            ConnectionTimeout = 0,
            DefaultCommandTimeout = 0,
            CancellationTimeout = -1,
        };
        while (true)
        {
            var connection = new MySqlConnection(options.ConnectionString);
            try
            {
                await connection.OpenAsync(cancellationToken);
                return connection;
            }
            catch (MySqlException)
            {
                await connection.DisposeAsync();
                await Task.Delay(ConfinedServer.Interval, clock, cancellationToken);
            }
        }
    }

    // The statement ends with its server. To cancel it, the connector would open another connection.
    private static async Task<List<string[]>> QueryAsync(
        MySqlConnection connection,
        string sql,
        CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        await using var command = new MySqlCommand(sql, connection);
        return await ConfinedServer.ReadAsync(command, CancellationToken.None);
    }

    public static string NameOf(string[] row) => $"{Quote(row[0])}.{Quote(row[1])}";

    public static string Quote(string name) => $"`{name.Replace("`", "``", StringComparison.Ordinal)}`";
}
