using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>mysql and mysqldump, or their equivalents in MariaDB.</summary>
internal sealed class MySqlClients(MySqlEngine engine) : IEngineClient
{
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
            var rows = await new TableInspection(database.Clock).ListAsync(sockets, stop);
            var tables = rows.FindAll(row => row[0] is not ("mysql" or "sys")).ConvertAll(TableOf);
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

    private ServedTable TableOf(string[] row) =>
        new(row[..2], [DumpProgram, .. Login, .. s_dumpOptions, "--", .. row[..2]]) { IsVolatile = row[2] == "MEMORY" };
}
