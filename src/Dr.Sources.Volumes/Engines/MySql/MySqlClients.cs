using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>mysql and mysqldump, or their equivalents in MariaDB.</summary>
internal sealed class MySqlClients(MySqlEngine engine) : IEngineClient
{
    private const string FloatColumns = """
        SELECT table_schema, table_name, column_name FROM information_schema.columns
        WHERE data_type = 'float' AND numeric_scale IS NULL AND extra NOT LIKE '% GENERATED%'
        """;

    // Without DROP TABLE, loading the output never destroys a table.
    private static readonly string[] s_dumpOptions =
    [
        "--skip-add-drop-table",
        "--skip-lock-tables",
        "--no-tablespaces",
        "--hex-blob",
    ];

    public IReadOnlyList<string> Tools => [engine.ClientProgram, DumpProgram];

    private string DumpProgram => engine == MySqlEngine.MariaDb ? "mariadb-dump" : "mysqldump";

    // Any socket leads to the server.
    private string[] Login =>
        [
            "--no-defaults",
            "--socket=sandbox",
            "--user=root",
            "--default-character-set=utf8mb4",
            "--max-allowed-packet=1G",
            engine == MySqlEngine.MariaDb ? "--skip-ssl" : "--ssl-mode=DISABLED",
        ];

    public Task<EngineVerdict> ServeAsync(
        RestoredDatabase database,
        Func<ServedDatabase, Task> use,
        CancellationToken cancellationToken
    )
    {
        return MySqlCheck.ServeAsync(database, UseAsync, cancellationToken);

        async Task UseAsync(string sockets, CancellationToken stop)
        {
            var server = new TableInspection(database.Clock);
            var rows = await server.QueryAsync(sockets, TableInspection.Tables, stop);
            var floats = (await server.QueryAsync(sockets, FloatColumns, stop)).ToLookup(
                TableInspection.NameOf,
                row => row[2]
            );
            var tables = rows.FindAll(row => row[0] is not ("mysql" or "sys"))
                .ConvertAll(row => TableOf(row, [.. floats[TableInspection.NameOf(row)]]));
            var main = tables.GroupBy(table => table.Name[0]).MaxBy(same => same.Count())?.Key ?? "mysql";
            await use(
                new(
                    new(database.Folder, $"{sockets}/socket", database.Clock),
                    [engine.ClientProgram, .. Login, $"--database={main}"],
                    tables
                )
            );
        }
    }

    private ServedTable TableOf(string[] row, List<string> floats)
    {
        // The server prints only six digits of a FLOAT. The copy gets DOUBLE in its place, after its definition was dumped.
        var columns = string.Join(", ", floats.Select(column => $"MODIFY {TableInspection.Quote(column)} DOUBLE"));
        var alter =
            $"SET sql_mode = '', foreign_key_checks = 0 /*M!100304 , system_versioning_alter_history = KEEP */; ALTER TABLE {TableInspection.NameOf(row)} {columns}";
        string[][] commands =
            floats.Count == 0
                ? [Dump()]
                :
                [
                    Dump("--no-data", "--skip-triggers"),
                    [engine.ClientProgram, .. Login, $"--execute={alter}"],
                    Dump("--no-create-info", "--complete-insert"),
                ];
        return new(row[..2], commands)
        {
            Gap = row switch
            {
                [_, _, "MEMORY", _] => "no backup has those of an in-memory table",
                [.., "SYSTEM VERSIONED"] => "the dump does not have its history; `dr-restore sql` can query that",
                _ => null,
            },
        };

        string[] Dump(params string[] options) =>
            [DumpProgram, .. Login, .. s_dumpOptions, .. options, "--", .. row[..2]];
    }
}
