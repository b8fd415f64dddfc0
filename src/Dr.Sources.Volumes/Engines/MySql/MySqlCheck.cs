using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>Recovers the MySQL or MariaDB server in <c>data</c>, and runs <c>CHECK TABLE</c> on all its tables.</summary>
internal sealed partial class MySqlCheck(MySqlEngine engine) : IEngineCheck
{
    private const string HeuristicRecovery = "--tc-heuristic-recover";

    private static readonly string s_serve = EmbeddedScript.Read(typeof(MySqlCheck), "serve.sh");
    private static readonly string s_check = EmbeddedScript.Read(typeof(MySqlCheck), "check-tables.sh");
    private static readonly ProblemPatterns s_problems = new(Collations(), Extensions(), Settings());

    public string? SeriesOf(string? version) =>
        string.IsNullOrEmpty(version) ? null : string.Join('.', version.Split('.').Take(2));

    public async Task<RequiredServer?> FindProgramsAsync(
        string? series,
        EnginePrograms installed,
        CancellationToken cancellationToken
    )
    {
        if (series is null)
        {
            return null;
        }

        var missing = new RequiredServer(
            $"{engine.Name} {series}",
            $"install its server and its client from the distribution or from {engine.Name.ToLowerInvariant()}.com; {EnginePrograms.OrList}"
        );
        if (installed.Find(engine.ClientProgram).FirstOrDefault() is not { } client)
        {
            return missing;
        }

        var server = await installed.FindVersionAsync(
            installed.Find(engine.ServerProgram),
            banner => MySqlEngine.Of(banner) == engine && SeriesOf(BannerVersion().Match(banner).Value) == series,
            cancellationToken
        );
        return missing with { Path = server, Client = client };
    }

    public IEnumerable<string> FindElsewhere(string data, IEnumerable<string> links) => links.Except(["log"]);

    public async Task<EngineVerdict> RunAsync(RestoredDatabase database, CancellationToken cancellationToken)
    {
        // The server would need the size of each file of its system tablespace.
        if (Path.Exists(Path.Combine(database.Folder.Path, "data/ibdata2")))
        {
            return EngineVerdict.Scattered("ibdata2 needs a setting");
        }

        // A server says so if it needs an option that its files do not show.
        string[] options = [];
        var (server, client) = await ServeAsync(database, options, cancellationToken);
        if (HasPrinted(server, "Different lower_case_table_names"))
        {
            options = ["--lower-case-table-names=1"];
            (server, client) = await ServeAsync(database, options, cancellationToken);
        }

        // Without its binary log, it cannot decide on prepared transactions. It ends after it has rolled them back.
        if (HasPrinted(server, HeuristicRecovery))
        {
            await ServeAsync(database, [.. options, $"{HeuristicRecovery}=ROLLBACK"], cancellationToken);
            (server, client) = await ServeAsync(database, options, cancellationToken);
        }

        return server is not null
            ? s_problems.Evaluate("its server did not recover, or ended during the check", server)
            : Evaluate(client!);
    }

    private static bool HasPrinted(HostResult? server, string message) =>
        server?.Error.Contains(message, StringComparison.Ordinal) == true;

    private static Task<(HostResult? Server, HostResult? Client)> ServeAsync(
        RestoredDatabase database,
        string[] options,
        CancellationToken cancellationToken
    ) =>
        ConfinedServer.RunAsync(
            stop => database.Folder.RunAsync(s_serve, [database.Programs.Path!, .. options], stop),
            stop => database.Folder.RunClientAsync(s_check, [database.Programs.Client!], stop),
            database.Clock,
            cancellationToken
        );

    private static EngineVerdict Evaluate(HostResult result)
    {
        if (!result.Succeeded)
        {
            return s_problems.Evaluate("its tables cannot be read", result);
        }

        // Each row has the table, the operation, the type of the message, and the message. The last one of a table is its status.
        var lines = result.Output.Split('\n');
        var problems =
            from line in lines.Skip(1)
            let fields = line.Split('\t')
            where fields.Length == 4
            group (Type: fields[2].ToUpperInvariant(), Text: fields[3]) by fields[0] into table
            where table.Any(row => row is ("ERROR", _) or ("STATUS", not ("OK" or "Table is already up to date")))
            select s_problems.Evaluate(
                "a table failed its check",
                $"{table.Key}: {string.Join("; ", table.Select(row => row.Text))}"
            );
        var errors = result
            .Error.Split('\n')
            .Where(line => line.StartsWith("ERROR", StringComparison.Ordinal))
            .Select(line => s_problems.Evaluate("a table cannot be read", line));
        return EngineVerdict.Worst(problems.Concat(errors)) with
        {
            Tables = long.TryParse(lines[0], out var tables) ? tables : null,
        };
    }

    [GeneratedRegex("(?<= Ver )[0-9.]+")]
    private static partial Regex BannerVersion();

    [GeneratedRegex("Unknown collation")]
    private static partial Regex Collations();

    [GeneratedRegex("Unknown (storage engine|data type)|[Pp]lugin '[^']*' is not loaded|function .* does not exist")]
    private static partial Regex Extensions();

    [GeneratedRegex(
        "innodb_page_size|uses page size|[Uu]pgrade (after a crash|is not supported|required)|Unsupported redo log format"
            + "|[Dd]owngrade|Cannot boot server version"
    )]
    private static partial Regex Settings();
}
