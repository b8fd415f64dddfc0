using Dr.Errors;
using Dr.Modules.Nodes;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;

namespace Dr.Sources.Volumes.Engines.Redis;

/// <summary>A server that Dr has logged in to, and how that persists its data.</summary>
internal sealed class RedisLogin(DatabaseServer server, RedisClient client, RedisStatus info) : IServerLogin
{
    public const string AppendOnlyMethod = "is copied with its append-only files";

    /// <summary>The setting with the paths of its modules, separated by colons.</summary>
    public const string Modules = "loadmodule";

    private const string ReadScript = """exec cat -- "$file" """;
    private const int MaxValueLength = 1000;

    private static readonly string[] s_settings =
    [
        "save",
        "dbfilename",
        "appendfilename",
        "appenddirname",
        "databases",
    ];

    public string Method =>
        (info.IsAppendOnly, NeedsDump) switch
        {
            (true, _) => $"{Engine.Name} {Version} {AppendOnlyMethod}",
            (_, true) => $"{Engine.Name} {Version} is copied after a BGSAVE",
            _ => $"{Engine.Name} {Version} is not configured to persist, so the data in its memory is not copied",
        };

    public string? Version => FilesOnlyLogin.VersionIn(info["valkey_version"] ?? info["redis_version"]!);

    public required IReadOnlyDictionary<string, string> DataSettings { get; init; }

    public DatabaseEngine Engine => info["valkey_version"] is null ? RedisEngine.Redis : RedisEngine.Valkey;

    private bool NeedsDump { get; init; }

    /// <inheritdoc cref="IServerEngine.LogInAsync"/>
    public static async Task<RedisLogin> FindAsync(DatabaseServer server, CancellationToken cancellationToken)
    {
        var process = server.Process;
        var environment = await process.ReadStartupAsync(cancellationToken);
        var startup = new RedisStartup(environment, ReadFileAsync);
        await startup.ReadAsync();
        var client = new RedisClient(process, environment.Variables, startup);
        var info = await client.LogInAsync(cancellationToken);
        if (info["config_file"] is { Length: > 0 } configuration)
        {
            await startup.IncludeAsync(configuration);
        }

        var settings = await ReadSettingsAsync(client, startup, cancellationToken);
        settings["appendonly"] = info.IsAppendOnly ? "yes" : "no";
        settings.Remove("save", out var savePoints);
        return new RedisLogin(server, client, info)
        {
            DataSettings = settings,
            // A Sentinel lacks this field.
            NeedsDump = info["aof_enabled"] == "0" && HasSavePoints(savePoints, startup),
        };

        // The file is read inside the container, where a link cannot lead to a file of the node.
        async Task<string?> ReadFileAsync(string file)
        {
            var variables = process.Variables(environment.Variables, ("file", file));
            var result = await process.RunAsync(ReadScript, variables, cancellationToken);
            return result.Succeeded ? result.Output : null;
        }
    }

    public async Task<IServerCopy?> StartAsync(SessionHost node, CancellationToken cancellationToken)
    {
        var persistence = new RedisPersistence(server, client, node);
        if (NeedsDump && !await IsUnusedAsync(cancellationToken))
        {
            await persistence.SaveAsync(cancellationToken);
            return new SavedDump(server);
        }

        if (info.IsAppendOnly)
        {
            await persistence.RequireAppendingAsync(cancellationToken);
        }

        return null;
    }

    public async Task<SpaceWarning?> CheckSpaceAsync(
        NodeProgram node,
        string folder,
        CancellationToken cancellationToken
    )
    {
        if (NeedsDump)
        {
            await SaveRequirements.CheckAsync(server.Process, info, node, cancellationToken);
        }

        return null;
    }

    // An empty dump would hide that the volume has lost its files.
    private async Task<bool> IsUnusedAsync(CancellationToken cancellationToken)
    {
        if (info.HasKeys || info.IsLoading || info.Number("number_of_libraries") > 0)
        {
            return false;
        }

        var name = DataSettings.GetValueOrDefault("dbfilename", "dump.rdb");
        return await server.Process.ReadFileAsync(Path.Join(server.Data.Seen, name), 1, cancellationToken) is [];
    }

    private static bool HasSavePoints(string? setting, RedisStartup startup)
    {
        if (setting is null && !startup.IsComplete)
        {
            throw new SourceUnavailableException(
                "its server refuses CONFIG GET, so Dr cannot determine whether it persists its data",
                $"put `save` in its configuration file, {RedisClient.Alternatives}"
            );
        }

        // A server has some by default.
        return setting is null or [>= '0' and <= '9', ..];
    }

    private static async Task<Dictionary<string, string>> ReadSettingsAsync(
        RedisClient client,
        RedisStartup startup,
        CancellationToken cancellationToken
    )
    {
        var reply = await client.SendAsync("CONFIG", s_settings.Select(name => $"GET {name}"), cancellationToken);
        var settings = new Dictionary<string, string>();
        foreach (var name in s_settings)
        {
            if ((ValuesOf(name, reply).FirstOrDefault() ?? startup.ValueOf(name)) is { Length: < MaxValueLength } value)
            {
                settings[name] = value;
            }
        }

        var modules = ValuesOf("path", await client.SendAsync("MODULE", ["LIST"], cancellationToken));
        if (string.Join(':', modules.Where(Path.IsPathRooted)) is { Length: > 0 and < MaxValueLength } paths)
        {
            settings[Modules] = paths;
        }

        return settings;
    }

    // Each value is on the line after its name.
    private static IEnumerable<string> ValuesOf(string name, string reply)
    {
        var lines = reply.Split('\n');
        return lines.Skip(1).Where((_, index) => lines[index] == name);
    }

    /// <summary>A server replaces its dump atomically, so that file is copied like any other.</summary>
    private sealed record SavedDump(DatabaseServer Server) : IServerCopy
    {
        public IEnumerable<(string Volume, string Pattern)> Excluded => [];

        public IEnumerable<(string Volume, string Prefix)> Owned => [];

        public Task FinishAsync(
            IReadOnlyDictionary<string, SnapshotEditor> editors,
            CancellationToken cancellationToken
        ) => Task.CompletedTask;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
