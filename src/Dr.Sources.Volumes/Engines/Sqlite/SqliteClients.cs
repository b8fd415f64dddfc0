using System.Text;
using Dr.Infrastructure.Confinement;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.Sqlite;

/// <summary>The sqlite3 of this machine, because an application has SQLite only as a library.</summary>
internal sealed class SqliteClients : IEngineClient
{
    private const string Program = "sqlite3";

    // Each table with its indexes and triggers. A virtual table has its rows in other tables.
    private const string Objects = """
        SELECT hex(t.name), hex(o.name)
        FROM sqlite_master t JOIN sqlite_master o ON o.tbl_name = t.name COLLATE NOCASE
        WHERE t.type = 'table' AND t.rootpage > 0 AND o.name NOT GLOB 'sqlite_*'
        """;

    public IReadOnlyList<string> Tools => [Program];

    public async Task<EngineVerdict> ServeAsync(
        RestoredDatabase database,
        Func<ServedDatabase, Task> use,
        CancellationToken cancellationToken
    )
    {
        var client = new ConfinedClient(database.Folder, server: "/dev/null", database.Clock);
        string[] shell = [Program, $"./data/{Path.GetFileName(database.Database.Path)}"];
        var listed = await client.RunAsync([.. shell, "PRAGMA encoding", Objects], null, cancellationToken);
        if (!listed.Succeeded || listed.Output.Split('\n') is not [var encoding, .. var lines, ""])
        {
            return listed.ExitCode == ConfinedClient.NotFound
                ? EngineVerdict.NotChecked($"{Program} is not on this machine", $"install the package {Program}")
                : EngineVerdict.NotChecked($"{Program} cannot open it", "try an earlier point", listed.LastLine);
        }

        var tables =
            from line in lines
            let names = Array.ConvertAll(
                line.Split('|'),
                hex => Encoding.GetEncoding(encoding).GetString(Convert.FromHexString(hex))
            )
            group names[^1] by names[0] into objects
            select new ServedTable([objects.Key], [.. shell, "-bail", .. DumpOf(objects.Key, objects)]);
        await use(new(client, shell, [.. tables]));
        return EngineVerdict.Passed;
    }

    // .dump skips damaged rows and succeeds, so all rows are read first.
    private static string[] DumpOf(string table, IEnumerable<string> objects) =>
        [
            ".output /dev/null",
            $"SELECT * FROM \"{table.Replace("\"", "\"\"", StringComparison.Ordinal)}\" NOT INDEXED",
            ".output",
            $".dump {string.Join(' ', objects.Select(PatternOf))}",
        ];

    // A pattern of LIKE, inside a string with C's escapes.
    private static string PatternOf(string name)
    {
        var escaped = name.Select(character =>
            character switch
            {
                '\\' => @"\\\\",
                '_' or '%' or '-' => $@"\\{character}",
                '"' => "\\\"",
                _ => $"{character}",
            }
        );
        return $"\"{string.Concat(escaped)}\"";
    }
}
