using System.Text;
using Dr.Infrastructure.Confinement;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.Sqlite;

/// <summary>The sqlite3 of this machine, because an application has SQLite only as a library.</summary>
internal sealed class SqliteClients : IEngineClient
{
    private const string Program = "sqlite3";

    // A virtual table has its rows in other tables.
    private const string Tables = "SELECT hex(name) FROM sqlite_master WHERE type = 'table' AND rootpage > 0";

    public IReadOnlyList<string> Tools => [Program];

    public async Task<EngineVerdict> ServeAsync(
        RestoredDatabase database,
        Func<ServedDatabase, Task> use,
        CancellationToken cancellationToken
    )
    {
        var client = new ConfinedClient(database.Folder, server: "/dev/null", database.Clock);
        string[] shell = [Program, $"./data/{Path.GetFileName(database.Database.Path)}"];
        var listed = await client.RunAsync([.. shell, "PRAGMA encoding", Tables], null, cancellationToken);
        if (!listed.Succeeded || listed.Output.Split('\n') is not [var encoding, .. var lines, ""])
        {
            return listed.ExitCode == ConfinedClient.NotFound
                ? EngineVerdict.NotChecked($"{Program} is not on this machine", $"install the package {Program}")
                : EngineVerdict.NotChecked($"{Program} cannot open it", "try an earlier point", listed.LastLine);
        }

        var names = lines.ToDictionary(
            hex => hex,
            hex => Encoding.GetEncoding(encoding).GetString(Convert.FromHexString(hex))
        );
        var hasCounters = names.ContainsValue("sqlite_sequence");
        var tables =
            from table in names
            where !table.Value.StartsWith("sqlite_", StringComparison.Ordinal)
            select new ServedTable(
                [table.Value],
                dump => SqliteDump.WriteAsync(dump, shell, table.Key, encoding, hasCounters)
            );
        await use(new(client, shell, [.. tables]));
        return EngineVerdict.Passed;
    }
}
