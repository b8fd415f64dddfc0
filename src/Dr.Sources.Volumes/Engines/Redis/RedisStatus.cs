namespace Dr.Sources.Volumes.Engines.Redis;

/// <summary>The reply to <c>INFO</c>.</summary>
internal sealed class RedisStatus(string reply)
{
    private readonly ILookup<string, string> _fields = reply
        .Split('\n', StringSplitOptions.TrimEntries)
        .Select(line => line.Split(':', 2))
        .ToLookup(pair => pair[0], pair => pair[^1]);

    public bool IsValid => _fields.Contains("redis_version");

    public bool IsLoading => this["loading"] == "1";

    public bool IsAppendOnly => this["aof_enabled"] == "1";

    public bool IsRewriting => this["aof_rewrite_in_progress"] == "1" || this["aof_rewrite_scheduled"] == "1";

    /// <summary>A server runs one background process at a time.</summary>
    public bool CanSave =>
        !IsLoading && !IsRewriting && this["rdb_bgsave_in_progress"] != "1" && this["module_fork_in_progress"] != "1";

    /// <summary>The end of the last save that succeeded, in Unix seconds.</summary>
    public long LastSave => Number("rdb_last_save_time");

    public bool HasKeys => reply.Contains(":keys=", StringComparison.Ordinal);

    /// <summary>Null if the server lacks that field.</summary>
    public string? this[string name] => _fields[name].FirstOrDefault();

    /// <summary>0 if the server lacks that field.</summary>
    public long Number(string name) => long.TryParse(this[name], out var number) ? number : 0;
}
