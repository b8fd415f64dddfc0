using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>Recovers the MySQL or MariaDB server in <c>data</c>, and runs <c>CHECK TABLE</c> on all its tables.</summary>
internal sealed partial class MySqlCheck(MySqlEngine engine) : IEngineCheck
{
    private const string HeuristicRecovery = "--tc-heuristic-recover";

    private static readonly string s_serve = EmbeddedScript.Read(typeof(MySqlCheck), "serve.sh");

    public static ProblemPatterns Problems { get; } = new(Collations(), Extensions(), Settings());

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
            $"install its server from the distribution or from {engine.Name.ToLowerInvariant()}.com; {EnginePrograms.OrList}"
        );
        var server = await installed.FindVersionAsync(
            installed.Find(engine.ServerProgram),
            banner => MySqlEngine.Of(banner) == engine && SeriesOf(BannerVersion().Match(banner).Value) == series,
            cancellationToken
        );
        return missing with { Programs = CheckPrograms.Installed(server) };
    }

    public IEnumerable<string> FindElsewhere(string data, IEnumerable<string> links) => links.Except(["log"]);

    public async Task<EngineVerdict> RunAsync(RestoredDatabase database, CancellationToken cancellationToken)
    {
        var tables = new TableInspection(database.Clock);
        var server = await ServeAsync(database, tables.RunAsync, cancellationToken);
        return EngineVerdict.Worst([tables.Verdict, server]);
    }

    /// <summary>Recovers the server, and serves it to a client as <see cref="ConfinedServer.RunAsync"/> does.</summary>
    /// <returns>What the server's log shows.</returns>
    public static async Task<EngineVerdict> ServeAsync(
        RestoredDatabase database,
        Func<string, CancellationToken, Task> client,
        CancellationToken cancellationToken
    )
    {
        // The server needs the size of each file of its system tablespace.
        var settings = database.Database.Settings;
        if (
            settings?.ContainsKey(MySqlSettings.DataFiles) != true
            && Path.Exists($"{database.Folder.Path}/data/ibdata2")
        )
        {
            return EngineVerdict.Scattered("ibdata2 needs a setting");
        }

        List<string> command = [database.Programs.Server, .. MySqlSettings.Options(settings)];
        if (database.Programs.ImagePrefix is { } prefix)
        {
            command.Add($"--basedir={prefix}");
        }

        // A server says so if it needs an option that was not recorded.
        var ended = await ServeAsync(command);
        if (HasPrinted(ended, "Different lower_case_table_names"))
        {
            command.Add("--lower-case-table-names=1");
            ended = await ServeAsync(command);
        }

        // Without its binary log, it cannot decide on prepared transactions. It ends after it has rolled them back.
        if (HasPrinted(ended, HeuristicRecovery))
        {
            await ServeAsync([.. command, $"{HeuristicRecovery}=ROLLBACK"]);
            ended = await ServeAsync(command);
        }

        return EvaluateLog(ended);

        Task<HostResult> ServeAsync(List<string> parameters) =>
            ConfinedServer.RunAsync(database, s_serve, parameters, client, cancellationToken);
    }

    private static EngineVerdict EvaluateLog(HostResult server)
    {
        if (!server.Succeeded)
        {
            return Problems.Evaluate("its server did not recover, or ended during the check", server);
        }

        // MariaDB returns a shorter value if a page of a BLOB is damaged, and reports that only here. Recovery repairs torn pages.
        var afterRecovery = server.Error.Split("ready for connections", 2)[^1];
        return DamagedPage().Match(afterRecovery) is { Success: true } line
            ? Problems.Evaluate("its server found a damaged page", line.Value)
            : EngineVerdict.Passed;
    }

    private static bool HasPrinted(HostResult server, string message) =>
        !server.Succeeded && server.Error.Contains(message, StringComparison.Ordinal);

    [GeneratedRegex("(Failed to read page|Database page corruption).*")]
    private static partial Regex DamagedPage();

    [GeneratedRegex("(?<= Ver )[0-9.]+")]
    private static partial Regex BannerVersion();

    [GeneratedRegex("Unknown collation")]
    private static partial Regex Collations();

    [GeneratedRegex(
        "Unknown (storage engine|data type)|[Pp]lugin '[^']*' is not loaded|function .* does not exist|not currently loaded|provider plugin"
    )]
    private static partial Regex Extensions();

    [GeneratedRegex(
        "innodb_page_size|uses page size|[Uu]pgrade (after a crash|is not supported|required)|Unsupported redo log format"
            + "|[Dd]owngrade (is only|from|after)|(server|[Cc]annot) downgrade|Cannot boot server version"
    )]
    private static partial Regex Settings();
}
