using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>mysql and mysqldump, or their equivalents in MariaDB.</summary>
internal sealed class MySqlClients(MySqlEngine engine) : IEngineClient
{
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
            string[] client = [engine.ClientProgram, .. Login];
            var tables = rows.FindAll(row => row[0] is not ("mysql" or "sys"))
                .ConvertAll(row => new ServedTable(
                    row[..2],
                    dump => new MySqlDump(dump, row, client, [DumpProgram, .. Login]).WriteAsync()
                ));
            var main = tables.GroupBy(table => table.Name[0]).MaxBy(same => same.Count())?.Key ?? "mysql";
            string[] zone = MySqlSettings.SetTimeZone(database.Database.Settings) is { } statement
                ? [$"--init-command={statement}"]
                : [];
            await use(
                new(
                    new(database.Folder, $"{sockets}/socket", database.Clock),
                    [.. client, .. zone, $"--database={main}"],
                    tables
                )
            );
        }
    }
}
