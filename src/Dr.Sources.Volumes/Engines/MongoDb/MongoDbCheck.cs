using System.Text;
using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.MongoDb;

/// <summary>Recovers the server in <c>data</c> on its own, and validates all its collections.</summary>
internal sealed partial class MongoDbCheck : IEngineCheck
{
    // A member of a replica set has the changes since its last checkpoint only in its oplog.
    private const string ReplayOplog = "--setParameter=recoverFromOplogAsStandalone=true";

    private const int MaxMetadataBytes = 64 << 20;

    private static readonly string s_serve = EmbeddedScript.Read(typeof(MongoDbCheck), "serve.sh");
    private static readonly string[] s_journalCompressors = ["snappy", "zstd", "zlib"];

    // The option that each text in a file of the data directory calls for. In BSON, a name is followed by 0, and true is 1.
    private static readonly (string File, string Text, string Option)[] s_markers =
    [
        ("storage.bson", "directoryPerDB\0\u0001", "--directoryperdb"),
        ("storage.bson", "directoryForIndexes\0\u0001", "--wiredTigerDirectoryForIndexes"),
        ("WiredTiger.wt", "oplogKeyExtractionVersion", ReplayOplog),
    ];

    public static ProblemPatterns Problems { get; } =
        new(ProblemPatterns.Never(), Extensions(), Settings())
        {
            Hint =
                "run a backup while its server runs, or install its exact version on this machine; encrypted data cannot be checked",
        };

    public string? SeriesOf(string? version) => version is null ? null : string.Join('.', version.Split('.').Take(2));

    public async Task<RequiredServer?> FindProgramsAsync(
        string? series,
        EnginePrograms installed,
        CancellationToken cancellationToken
    )
    {
        var server = await installed.FindVersionAsync(
            installed.Find(MongoDbServer.Program),
            banner => series is null || SeriesOf(FilesOnlyLogin.VersionIn(banner)) == series,
            cancellationToken
        );
        return new RequiredServer(
            $"MongoDB {series}".TrimEnd(),
            $"install mongod from mongodb.com; {EnginePrograms.OrList}"
        )
        {
            Programs = CheckPrograms.Installed(server),
        };
    }

    public IReadOnlyList<DatabasePart> PartsOf(SnapshotDatabase database) =>
        [.. (database.Parts ?? []).Where(part => !Path.IsPathRooted(part.Name))];

    // Without its journal, a server starts from its last checkpoint, and reports no error.
    public IEnumerable<string> FindElsewhere(string data, IEnumerable<string> links)
    {
        var journal = new DirectoryInfo(Path.Join(data, MongoDbServer.Journal));
        return journal.Exists && !journal.EnumerateFiles().Any() ? links.Append(journal.Name) : links;
    }

    public async Task<EngineVerdict> RunAsync(RestoredDatabase database, CancellationToken cancellationToken)
    {
        var data = Path.Join(database.Folder.Path, "data");
        if (Path.Exists($"{data}/key.store") || Path.Exists($"{data}/key.db"))
        {
            return EngineVerdict.NotChecked(
                "it is encrypted",
                "check it with its own tools, and list its volume under volumes.ignoreDatabases in dr.yaml"
            );
        }

        var options = s_markers
            .Where(marker => Contains(Path.Join(data, marker.File), marker.Text))
            .Select(marker => marker.Option)
            .ToList();
        var collections = new CollectionValidation(database.Clock);
        var ended = await RecoverAsync(database, options, ServeAsync);

        // A new member has no checkpoint from which the oplog could be replayed.
        if (!collections.HasStarted && NoReplay().IsMatch(ended.Error) && options.Remove(ReplayOplog))
        {
            ended = await RecoverAsync(database, options, ServeAsync);
        }

        if (ended.Succeeded)
        {
            return collections.Verdict;
        }

        // MongoDB 8.3 does not serve unless it may list the network interfaces, which no confined program can.
        if (!collections.HasStarted && NeedsNetwork().IsMatch(ended.Error))
        {
            return await ValidateOfflineAsync(database, options, cancellationToken);
        }

        var failure = EvaluateFailure(ended);
        return !collections.HasStarted && database is { Programs.AreOwn: false, Database.Version: null }
            ? EngineVerdict.NotChecked(
                "its version is unknown, and the installed server did not start on it",
                Problems.Hint!,
                failure.Detail
            )
            : EngineVerdict.Worst([collections.Verdict, failure]);

        Task<HostResult> ServeAsync(string[] command) =>
            ConfinedServer.RunAsync(database, s_serve, command, collections.RunAsync, cancellationToken);
    }

    private static async Task<EngineVerdict> ValidateOfflineAsync(
        RestoredDatabase database,
        List<string> options,
        CancellationToken cancellationToken
    )
    {
        var ended = await RecoverAsync(
            database,
            [.. options.Except([ReplayOplog]), "--validate"],
            command => database.Folder.RunAsync(s_serve, command, cancellationToken)
        );
        if (InvalidCollection().Match(ended.Error) is { Success: true } invalid)
        {
            return Problems.Evaluate(
                CollectionValidation.Invalid,
                $"{invalid.Groups["name"]}: {invalid.Groups["errors"]}"
            );
        }

        if (!ended.Succeeded)
        {
            return EvaluateFailure(ended);
        }

        return ended.Error.Contains("Offline validation detected no issues", StringComparison.Ordinal)
            ? EngineVerdict.Passed
            : EngineVerdict.NotChecked(
                "its server did not report a result for all collections",
                "restore its claim under another name, and run `mongod --validate` on it"
            );
    }

    // No file records how the journal is compressed.
    private static async Task<HostResult> RecoverAsync(
        RestoredDatabase database,
        List<string> options,
        Func<string[], Task<HostResult>> run
    )
    {
        var failures = new List<HostResult>();
        foreach (var compressor in s_journalCompressors)
        {
            var ended = await run([
                database.Programs.Server,
                $"--wiredTigerJournalCompressor={compressor}",
                .. options,
            ]);
            if (ended.Succeeded || !ended.Error.Contains($"{compressor} error", StringComparison.Ordinal))
            {
                return ended;
            }

            failures.Add(ended);
        }

        return failures[0];
    }

    private static EngineVerdict EvaluateFailure(HostResult server)
    {
        var errors = server.Error.Split('\n').Where(line => ErrorLine().IsMatch(line)).ToList();

        // The innermost message of a line has the cause.
        var cause = errors.FirstOrDefault(server.LastLine).Split("\"msg\":")[^1];
        var isDenied = cause.Contains("Operation not permitted", StringComparison.Ordinal);
        var hasStarted = server.Error.Contains("MongoDB starting", StringComparison.Ordinal);
        return ProblemPatterns.CouldNotRun(server) || isDenied || !hasStarted
            ? EngineVerdict.NotRun(cause)
            : Problems.Evaluate(
                "its server did not recover, or ended during the check",
                cause,
                string.Join('\n', errors)
            );
    }

    private static bool Contains(string file, string text)
    {
        if (!File.Exists(file))
        {
            return false;
        }

        using var stream = File.OpenRead(file);
        var start = new byte[Math.Min(stream.Length, MaxMetadataBytes)];
        stream.ReadExactly(start);
        return start.AsSpan().IndexOf(Encoding.ASCII.GetBytes(text)) >= 0;
    }

    // The log is JSON since 4.4.
    [GeneratedRegex("""^\S+"s":"[EF]"|^\S+ [EF] |xception in initAndListen""")]
    private static partial Regex ErrorLine();

    [GeneratedRegex("initAndListen, terminating.*getifaddrs failed")]
    private static partial Regex NeedsNetwork();

    [GeneratedRegex("""Offline validation result.*?"valid":false.*?"ns":"(?<name>[^"]*)".*?"errors":(?<errors>.*)""")]
    private static partial Regex InvalidCollection();

    [GeneratedRegex("without a stable checkpoint|no oplog found")]
    private static partial Regex NoReplay();

    [GeneratedRegex("unknown (compressor|encryptor)")]
    private static partial Regex Extensions();

    [GeneratedRegex(
        "Wrong mongod version|UPGRADE PROBLEM|[Vv]ersion incompatibility|unsupported WiredTiger file version|too recent to start up"
    )]
    private static partial Regex Settings();
}
