using Dr.Infrastructure.Confinement;

namespace Dr.Sources.Volumes.Engines;

/// <summary>Runs <c>PRAGMA integrity_check</c> on a file in <c>data</c>, after SQLite has applied its WAL or its journal.</summary>
internal static class SqliteCheck
{
    private const string Check = """
        exec "$1" -batch -bail -init /dev/null "./data/$2" 'PRAGMA integrity_check(3)' \
          "SELECT count(*) FROM sqlite_master WHERE type = 'table' AND name NOT GLOB 'sqlite_*'"
        """;

    public static async Task<EngineVerdict> RunAsync(
        ConfinedFolder folder,
        string program,
        string file,
        CancellationToken cancellationToken
    )
    {
        const string Damaged = "integrity_check found damage";
        var result = await folder.RunAsync(Check, [program, file], cancellationToken);
        var lines = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return !result.Succeeded ? EngineVerdict.Of(Damaged, result)
            : lines is ["ok", var count] && long.TryParse(count, out var tables)
                ? EngineVerdict.Passed with
                {
                    Tables = tables,
                }
            : EngineVerdict.Of(Damaged, string.Join(' ', lines.SkipLast(1)));
    }
}
