using System.Text.RegularExpressions;
using Dr.Infrastructure.Confinement;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.Sqlite;

/// <summary>Runs <c>PRAGMA integrity_check</c> on a file in <c>data</c>, after SQLite has applied its WAL or its journal.</summary>
internal sealed partial class SqliteCheck : IBatchCheck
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

    private static readonly ProblemPatterns s_problems = new(Collations(), Extensions(), Settings());

    public Task<RequiredServer?> FindProgramsAsync(
        string? series,
        EnginePrograms installed,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<RequiredServer?>(
            new("sqlite3", "install the package sqlite3") { Path = installed.Find("sqlite3").FirstOrDefault() }
        );

    public async Task<IReadOnlyList<EngineVerdict?>> RunAllAsync(
        ConfinedFolder folder,
        RequiredServer programs,
        IReadOnlyList<string> files,
        CancellationToken cancellationToken
    )
    {
        var result = await folder.RunAsync(CheckAll, [Check, programs.Path!, .. files], cancellationToken);
        var lines = result.Output.Split('\n')[..^1];
        return result.Succeeded && lines.Length == files.Count
            ? [.. lines.Select(line => PassedIn(line.Split(' ')))]
            : [];
    }

    public async Task<EngineVerdict> RunAsync(RestoredDatabase database, CancellationToken cancellationToken)
    {
        const string Damaged = "integrity_check found damage";
        var file = Path.GetFileName(database.Database.Path);
        var result = await database.Folder.RunAsync(Check, [database.Programs.Path!, file], cancellationToken);
        var lines = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return !result.Succeeded
            ? s_problems.Evaluate(Damaged, result)
            : PassedIn(lines) ?? s_problems.Evaluate(Damaged, string.Join(' ', lines.SkipLast(1)));
    }

    private static EngineVerdict? PassedIn(string[] lines) =>
        lines is ["ok", var count] && long.TryParse(count, out var tables)
            ? EngineVerdict.Passed with
            {
                Tables = tables,
            }
            : null;

    [GeneratedRegex("no such collation")]
    private static partial Regex Collations();

    [GeneratedRegex("no such (function|module|tokenizer)|unknown function")]
    private static partial Regex Extensions();

    [GeneratedRegex("malformed database schema .* syntax error|unsupported file format")]
    private static partial Regex Settings();
}
