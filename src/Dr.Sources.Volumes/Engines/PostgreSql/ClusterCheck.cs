using System.Net.Sockets;
using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;
using Dr.Proofs;
using Dr.Sources.Volumes.Databases;
using Npgsql;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>Recovers the cluster in <c>data</c>, verifies its checksums, and inspects all its databases. A gap in one step does not stop the others.</summary>
internal sealed partial class ClusterCheck(RestoredDatabase database)
{
    private const string Checksums = """
        control=$(pg_controldata data) || exit
        ! echo "$control" | grep -q '^Data page checksum version: *[1-9]' || exec pg_checksums --check data
        """;

    // Another locale takes the name of a missing one, which is enough to read all tables.
    private const string ReplaceLocale =
        """mkdir -m 700 locales && cp -RL /usr/lib/locale/C.[uU][tT][fF]*8 "locales/$1" """;

    private const string UseLocales = "[ ! -d locales ] || export LOCPATH=\"$PWD/locales\"\n";

    private static readonly string s_recover = UseLocales + EmbeddedScript.Read(typeof(ClusterCheck), "recover.sh");
    private static readonly string s_serve = UseLocales + EmbeddedScript.Read(typeof(ClusterCheck), "serve.sh");

    private EngineVerdict _worst = EngineVerdict.Passed;
    private long? _tables;

    public int Major { get; } = int.Parse(database.Database.Version!.Split('.')[0], provider: null);

    public PostgreSqlSettings Settings { get; } =
        new(Path.Join(database.Folder.Path, "data"), database.Database.Settings);

    public bool HasOwnPrograms => database.Programs.AreOwn;

    /// <summary>The server runs with a replacement for its locale.</summary>
    public bool HasOtherLocale { get; private set; }

    public async Task<EngineVerdict> RunAsync(CancellationToken cancellationToken)
    {
        var isRecovered = await RecoverAsync(cancellationToken);

        // A server that cannot open a database has still completed its recovery. After any other failure, pages may be torn.
        if (
            await database.Folder.RunAsync(Checksums, [], cancellationToken) is { Succeeded: false } checksums
            && (isRecovered || checksums.Error.Contains("checksum verification failed", StringComparison.Ordinal))
        )
        {
            Add(PostgreSqlCheck.Problems.Evaluate("pg_checksums found damaged pages", checksums));
        }

        if (isRecovered && _worst.State != SourceProofState.Failed)
        {
            await ServeAsync(InspectAsync, cancellationToken);
        }

        return _worst with
        {
            Tables = _tables,
        };
    }

    /// <summary>Recovers the cluster and serves it to a client, without any check.</summary>
    public async Task<EngineVerdict> OpenAsync(DatabasesClient client, CancellationToken cancellationToken)
    {
        if (await RecoverAsync(cancellationToken))
        {
            await ServeAsync(client, cancellationToken);
        }

        return _worst;
    }

    public void Add(EngineVerdict problem) => _worst = EngineVerdict.Worst([_worst, problem]);

    public void AddUnopened(string name, PostgresException error)
    {
        var problem = CheckSession.Readable($"{name}: {CheckSession.Describe(error)}");
        Add(PostgreSqlCheck.Problems.Evaluate("one of its databases cannot be opened", problem));
    }

    private async Task<bool> RecoverAsync(CancellationToken cancellationToken)
    {
        const string Failed = "its recovery failed";
        string[] parameters = [$"{Major}", ""];
        var result = await database.Folder.RunAsync(s_recover, parameters, cancellationToken);

        // Not every library works in single-user mode, so they are loaded only if one has written WAL of its own.
        if (!result.Succeeded && result.Error.Contains("resource manager with ID", StringComparison.Ordinal))
        {
            parameters[1] = string.Join(',', Settings.Libraries);
            result = await database.Folder.RunAsync(s_recover, parameters, cancellationToken);
        }

        if (!result.Succeeded && MissingLocale().Match(result.Error) is { Success: true } locale)
        {
            Add(PostgreSqlCheck.Problems.Evaluate(Failed, result));
            HasOtherLocale = true;
            await database.Folder.RunAsync(ReplaceLocale, [locale.Value], cancellationToken);
            result = await database.Folder.RunAsync(s_recover, parameters, cancellationToken);
        }

        if (!result.Succeeded)
        {
            Add(PostgreSqlCheck.Problems.Evaluate(Failed, result));
        }

        return result.Succeeded;
    }

    private async Task ServeAsync(DatabasesClient client, CancellationToken cancellationToken)
    {
        var server = await ConfinedServer.RunAsync(
            database,
            s_serve,
            Settings.Libraries,
            QueryAsync,
            cancellationToken
        );
        if (!server.Succeeded)
        {
            var log = server with { Error = Routine().Replace(server.Error, "") };
            Add(PostgreSqlCheck.Problems.Evaluate("its server ended during the check", log));
        }

        async Task QueryAsync(string sockets, CancellationToken stop)
        {
            await using var session = await WaitForServerAsync(sockets, stop);
            var rows = await session.QueryAsync(CheckStatements.Databases, stop);
            await client(sockets, rows.ConvertAll(row => row[0]), stop);
        }
    }

    private async Task InspectAsync(string sockets, List<string> names, CancellationToken cancellationToken)
    {
        var tables = 0L;
        foreach (var name in names)
        {
            try
            {
                tables += await new DatabaseInspection(this, sockets, name).RunAsync(cancellationToken);
            }
            catch (PostgresException error) when (error.InvariantSeverity != "PANIC")
            {
                AddUnopened(name, error);
            }
        }

        _tables = tables;
    }

    private async Task<CheckSession> WaitForServerAsync(string sockets, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await CheckSession.OpenAsync(sockets, "template0", cancellationToken);
            }
            catch (NpgsqlException exception)
                when (exception
                        is { InnerException: SocketException }
                            or { SqlState: PostgresErrorCodes.CannotConnectNow }
                )
            {
                await Task.Delay(ConfinedServer.Interval, database.Clock, cancellationToken);
            }
        }
    }

    [GeneratedRegex("""(?<=initialized with LC_\w+ ")\w[\w.@-]*(?=")""")]
    private static partial Regex MissingLocale();

    // These lines of the log do not say why the server has ended.
    [GeneratedRegex(
        ".*(system is starting up|locale is incompatible|background workers).*",
        RegexOptions.NonBacktracking
    )]
    private static partial Regex Routine();
}

/// <param name="sockets">The folder of the server's socket.</param>
/// <param name="names">Of its databases.</param>
internal delegate Task DatabasesClient(string sockets, List<string> names, CancellationToken cancellationToken);
