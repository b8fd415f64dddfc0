using Dr.Infrastructure.Confinement;

namespace Dr.Sources.Volumes.Engines;

/// <summary>Runs <c>PRAGMA integrity_check</c> on a file in <c>data</c>, after SQLite has applied its WAL or its journal.</summary>
internal static class SqliteCheck
{
    private const string Check = """
        exec "$1" -batch -bail -init /dev/null "./data/$2" 'PRAGMA integrity_check(3)' \
          "SELECT count(*) FROM sqlite_master WHERE type = 'table' AND name NOT GLOB 'sqlite_*'"
        """;

    // One line for each file: what the check printed, or nothing if it failed.
    private const string CheckAll = """
        check=$1 program=$2; shift 2
        for file; do
          [ -s "./data/$file" ] && result=$(set -- "$program" "$file"; eval "$check") || result=
          printf '%s' "$result" | tr '\n' ' '; echo
        done 2>/dev/null
        """;

    /// <returns>For each file, its verdict if it has passed, and otherwise null. Empty if the checks could not run.</returns>
    public static async Task<IReadOnlyList<EngineVerdict?>> RunAllAsync(
        ConfinedFolder folder,
        string program,
        IReadOnlyList<string> files,
        CancellationToken cancellationToken
    )
    {
        var result = await folder.RunAsync(CheckAll, [Check, program, .. files], cancellationToken);
        var lines = result.Output.Split('\n')[..^1];
        return result.Succeeded && lines.Length == files.Count
            ? [.. lines.Select(line => PassedIn(line.Split(' ')))]
            : [];
    }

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
        return !result.Succeeded
            ? EngineVerdict.Of(Damaged, result)
            : PassedIn(lines) ?? EngineVerdict.Of(Damaged, string.Join(' ', lines.SkipLast(1)));
    }

    private static EngineVerdict? PassedIn(string[] lines) =>
        lines is ["ok", var count] && long.TryParse(count, out var tables)
            ? EngineVerdict.Passed with
            {
                Tables = tables,
            }
            : null;
}
