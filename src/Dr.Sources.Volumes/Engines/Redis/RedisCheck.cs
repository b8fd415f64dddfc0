using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;
using Dr.Proofs;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.Redis;

/// <summary>Lets a server load the files in <c>data</c> that the source would load after a restart.</summary>
internal sealed partial class RedisCheck(RedisEngine engine) : IEngineCheck
{
    private const int MaxReplyBytes = 1 << 20;

    private static readonly string s_serve = EmbeddedScript.Read(typeof(RedisCheck), "serve.sh");
    private static readonly ProblemPatterns s_problems = new(ProblemPatterns.Never(), Extensions(), Settings())
    {
        Hint =
            "run a backup while its server runs, with its modules in its image; see docs/databases/redis-and-valkey.md",
    };

    public string ServerNameOf(string file) => $"{file.Split('-')[0]}-server";

    // It has no series, because a server keeps the files of its predecessor until it writes new ones.
    public Task<RequiredServer?> FindProgramsAsync(
        string? series,
        EnginePrograms installed,
        CancellationToken cancellationToken
    )
    {
        // Earlier releases have recorded Valkey as Redis.
        var servers =
            from prefix in new[] { engine.Prefix, RedisEngine.Valkey.Prefix }
            from file in installed.Find($"{prefix}-server")
            let name = ServerNameOf(Path.GetFileName(file))
            select installed.IsBeside(file, name) ? Path.Join(Path.GetDirectoryName(file), name) : file;
        var hint = $"install {engine.Prefix}-server in the same or a later version; {EnginePrograms.OrList}";
        return Task.FromResult<RequiredServer?>(
            new(engine.Name, hint) { Programs = CheckPrograms.Installed(servers.FirstOrDefault()) }
        );
    }

    public async Task<EngineVerdict> RunAsync(RestoredDatabase database, CancellationToken cancellationToken)
    {
        var settings = database.Database.Settings ?? new Dictionary<string, string>();
        var files = List(Path.Join(database.Folder.Path, "data"));
        var source = RedisFiles.Select(files, settings);
        if (source is null && database.Database.Consistency != Consistency.Database)
        {
            return EngineVerdict.Empty;
        }

        // A server would start without data, and report no error.
        if (source is null || !files.Contains(source.File))
        {
            return new EngineVerdict(SourceProofState.Failed, "its data file is missing", source?.File ?? "");
        }

        List<string> options =
        [
            .. RedisFiles.OptionsFor(source),
            "--databases",
            settings.GetValueOrDefault("databases", "1024"),
        ];
        if (RuntimeInformation.ProcessArchitecture == Architecture.Arm64)
        {
            // Its test for that bug of the kernel needs a child that can read /proc.
            options.AddRange("--ignore-warnings", "ARM64-COW-BUG");
        }

        // Many images load modules that the data does not use.
        var verdict = await LoadAsync(database, options, cancellationToken);
        if (
            verdict.State == SourceProofState.OnlyRead
            && database.Programs.ImageRoot is { } root
            && settings.TryGetValue(RedisLogin.Modules, out var modules)
        )
        {
            options.AddRange(modules.Split(':').SelectMany(module => new[] { "--loadmodule", root + module }));
            return await LoadAsync(database, options, cancellationToken);
        }

        return verdict;
    }

    private static List<string> List(string data)
    {
        var options = new EnumerationOptions
        {
            RecurseSubdirectories = true,
            MaxRecursionDepth = 1,
            AttributesToSkip = FileAttributes.None,
        };
        var files = Directory.EnumerateFiles(data, "*", options);
        return [.. files.Select(file => Path.GetRelativePath(data, file)).Order(StringComparer.Ordinal)];
    }

    private static async Task<EngineVerdict> LoadAsync(
        RestoredDatabase database,
        List<string> options,
        CancellationToken cancellationToken
    )
    {
        var hasKeys = false;
        var kibibytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2 / 1024;
        var server = await ConfinedServer.RunAsync(
            database,
            s_serve,
            [database.Programs.Server, $"{kibibytes}", .. options],
            async (folder, stop) => hasKeys = (await WaitUntilLoadedAsync(folder, database.Clock, stop)).HasKeys,
            cancellationToken
        );
        if (!server.Succeeded)
        {
            return EvaluateFailure(server, database);
        }

        return hasKeys ? EngineVerdict.Passed : EngineVerdict.Empty;
    }

    private static async Task<RedisStatus> WaitUntilLoadedAsync(
        string folder,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var reply = new byte[MaxReplyBytes];
        while (true)
        {
            await using var connection = await ConfinedServer.ConnectAsync(
                $"{folder}/socket",
                clock,
                cancellationToken
            );
            await connection.WriteAsync("INFO\r\nQUIT\r\n"u8.ToArray(), cancellationToken);
            var length = await connection.ReadAtLeastAsync(
                reply,
                reply.Length,
                throwOnEndOfStream: false,
                cancellationToken
            );
            if (new RedisStatus(Encoding.UTF8.GetString(reply, 0, length)) is { IsValid: true, IsLoading: false } info)
            {
                return info;
            }

            await Task.Delay(ConfinedServer.Interval, clock, cancellationToken);
        }
    }

    private static EngineVerdict EvaluateFailure(HostResult server, RestoredDatabase database)
    {
        if (ProblemPatterns.CouldNotRun(server) || server.Error.Split("Server initialized", 2) is not [_, var log])
        {
            return EngineVerdict.NotRun(server.LastLine);
        }

        if (OutOfMemory().Match(log) is { Success: true } line)
        {
            return EngineVerdict.NotChecked(
                "its data needs more than half of the memory of this machine",
                "prove the point on a machine with more memory",
                line.Value
            );
        }

        // Redis does not know the signature of Valkey 9, and an earlier release did not record which of them had written the files.
        if (
            database is { Programs.AreOwn: false, Database.Version: null }
            && log.Contains("Wrong signature", StringComparison.Ordinal)
        )
        {
            return EngineVerdict.NotChecked("the installed server does not know its format", s_problems.Hint!);
        }

        var errors = ErrorLine().Matches(log).Select(match => match.Value).ToList();
        return s_problems.Evaluate(
            "its server could not load it",
            errors.FirstOrDefault(server.LastLine),
            string.Join('\n', errors)
        );
    }

    [GeneratedRegex("(?<=[0-9] # )(?!WARNING).+")]
    private static partial Regex ErrorLine();

    // A value has at most 512 MB, so a larger allocation is caused by a damaged length.
    [GeneratedRegex(@"((Out Of Memory|failed) allocating|OOM in \w+) [0-9]{1,9}\b")]
    private static partial Regex OutOfMemory();

    [GeneratedRegex("no matching module|module data I can't load|Can't load module|Unknown command '[A-Za-z_.]+'")]
    private static partial Regex Extensions();

    [GeneratedRegex("Can't handle RDB format version|configured to handle more than")]
    private static partial Regex Settings();
}
