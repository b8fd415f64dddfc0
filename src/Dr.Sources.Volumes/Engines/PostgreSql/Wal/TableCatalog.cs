using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Dr.Json;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>The names of a server's tables by their files, which is all that the WAL has. A name is kept until its file is removed.</summary>
/// <param name="cacheFile">Has the names of tables that are dropped while Dr is stopped.</param>
internal sealed class TableCatalog(string cacheFile, TimeProvider clock)
{
    public const uint ClassTable = 1259;

    // Names are in hex, because they may have any bytes. No connection to a template is opened.
    private const string DatabasesQuery = """
        SELECT string_agg(concat_ws(':', oid, encode(namesend(datname), 'hex'), datallowconn AND NOT datistemplate AND datconnlimit <> -2), ' ')
        FROM pg_database
        """;

    private const string TablesQuery = $"""
        SELECT pg_relation_filenode(c.oid), c.oid, coalesce(nullif(pg_stat_get_live_tuples(c.oid), 0), greatest(reltuples, 0)::int8),
          CASE WHEN relkind = 'r' AND relpersistence = 'p' AND c.oid >= 16384
            THEN encode(textsend(format('%I.%I', nspname, relname)), 'hex') END,
          pg_current_wal_insert_lsn() - '0/0',
          CASE WHEN relkind = 'r' AND relpersistence = 'p' AND c.oid >= 16384 THEN ({KnownColumns.Query}) END
        FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
        WHERE relkind IN ('r', 'm', 't') AND relpersistence <> 't'
        """;

    // The queries take at most a twentieth of the time.
    private const int PauseFactor = 20;

    private static readonly TimeSpan s_longestRound = TimeSpan.FromSeconds(1);

    // Each temporary table changes the catalog too.
    private static readonly TimeSpan s_routine = TimeSpan.FromMinutes(1);

    private readonly Dictionary<uint, KnownDatabase> _databases = Load(cacheFile);
    private DateTimeOffset _notBefore;

    public KnownDatabase this[uint id] => CollectionsMarshal.GetValueRefOrAddDefault(_databases, id, out _) ??= new();

    /// <summary>For a new chain, whose files may be others.</summary>
    public void Clear() => _databases.Clear();

    public void Remove(uint database) => _databases.Remove(database);

    /// <param name="database">0 for the list of databases.</param>
    public void Invalidate(uint database, bool isUrgent)
    {
        var dueAt = clock.GetUtcNow() + (isUrgent ? TimeSpan.Zero : s_routine);
        this[database].DueAt = this[database].DueAt < dueAt ? this[database].DueAt : dueAt;
    }

    /// <param name="needed">These are read at once if they have changed.</param>
    public async Task RefreshAsync(
        WalSession session,
        HashSet<KnownDatabase> needed,
        CancellationToken cancellationToken
    )
    {
        var now = clock.GetUtcNow();
        if (
            !(IsDue(this[0]) || _databases.Values.Any(IsDue))
            || await session.QueryAsync(DatabasesQuery, cancellationToken) is not { } list
        )
        {
            return;
        }

        var open = TakeDatabases(list);
        foreach (var database in _databases.Values.Where(IsDue).ToList())
        {
            if (!open.Contains(database))
            {
                database.DueAt = null;
            }
            else if (needed.Contains(database) || clock.GetUtcNow() - now < s_longestRound)
            {
                var tables = await session.QueryAsync(database.Name!, TablesQuery, cancellationToken);
                database.DueAt = tables is null ? now + s_routine : null;
                TakeTables(database, tables ?? "");
            }
        }

        Save();
        _notBefore = now + new[] { PauseFactor * (clock.GetUtcNow() - now), s_routine }.Min();

        bool IsDue(KnownDatabase database) =>
            needed.Contains(database) ? database.DueAt is not null : database.DueAt <= now && now >= _notBefore;
    }

    public static string Text(string hex) => Encoding.UTF8.GetString(Convert.FromHexString(hex));

    private static void TakeTables(KnownDatabase database, string output)
    {
        var wasRead = database.Present is not null;
        database.Present = output.Length == 0 ? null : [];
        var columns = new List<(KnownTable, string)>();
        foreach (var line in output.Split('\n'))
        {
            if (line.Split('|') is [[_, ..] file, var id, var rows, var name, var position, var ofTable])
            {
                var table = database.TableOf(uint.Parse(file, null));

                // The WAL counts the rows of a new table exactly, and the server's statistics lag.
                if (!wasRead || table.IsCopied)
                {
                    table.Rows = Math.Max(long.Parse(rows, null), table.Name is null ? table.Rows : 0);
                    table.CountedUntil = table.Rows == 0 ? 0 : long.Parse(position, null);
                }

                table.IsCopied = false;
                table.Id = uint.Parse(id, null);
                table.Name = Text(name);
                database.Present![table.Id] = table;
                columns.Add((table, ofTable));
            }
        }

        if (database.Present is not null)
        {
            database.Columns.Take(columns);
        }
    }

    private static Dictionary<uint, KnownDatabase> Load(string file)
    {
        try
        {
            return JsonSerializer.Deserialize<Dictionary<uint, KnownDatabase>>(File.ReadAllBytes(file), DrJson.Line)
                ?? [];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            return [];
        }
    }

    /// <returns>Those that accept connections.</returns>
    private HashSet<KnownDatabase> TakeDatabases(string list)
    {
        var open = new HashSet<KnownDatabase>();
        foreach (var words in list.Split(' ').Select(entry => entry.Split(':')))
        {
            var database = this[uint.Parse(words[0], null)];
            database.Name = Text(words[1]);
            if (words[2] == "t")
            {
                open.Add(database);
            }
        }

        return open;
    }

    private void Save()
    {
        try
        {
            Directory.CreateDirectory(
                Path.GetDirectoryName(cacheFile)!,
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            );
            using (var file = File.Create($"{cacheFile}.part"))
            {
                JsonSerializer.Serialize(file, _databases, DrJson.Line);
            }

            File.Move($"{cacheFile}.part", cacheFile, overwrite: true);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // It is only a cache.
        }
    }
}

internal sealed class KnownDatabase
{
    /// <summary>Null until it has been read.</summary>
    public string? Name { get; set; }

    public Dictionary<uint, KnownTable> Files { get; init; } = [];

    public KnownColumns Columns { get; init; } = new();

    /// <summary>By OID: the tables that the last query has found; null if there was none, or it has failed.</summary>
    [JsonIgnore]
    public Dictionary<uint, KnownTable>? Present { get; set; }

    /// <summary>When it is to be read again; null if it has not changed.</summary>
    [JsonIgnore]
    public DateTimeOffset? DueAt { get; set; } = DateTimeOffset.MinValue;

    /// <summary>A transaction that may still be open has created a file in it.</summary>
    [JsonIgnore]
    public bool HasNewFile { get; set; }

    public string NameOf(KnownTable table) => $"{Name}.{table.Name ?? $"(file {table.File})"}";

    public KnownTable TableOf(uint file) =>
        CollectionsMarshal.GetValueRefOrAddDefault(Files, file, out _) ??= new() { File = file };
}

internal sealed class KnownTable
{
    public uint File { get; init; }

    public uint Id { get; set; }

    /// <summary>Null until it has been read; empty if it is not a logged table of a user.</summary>
    public string? Name { get; set; }

    /// <summary>An estimate.</summary>
    public long Rows { get; set; }

    /// <summary>The estimate already has the commits up to this position.</summary>
    [JsonIgnore]
    public long CountedUntil { get; set; }

    /// <inheritdoc cref="FileUse.IsCopied"/>
    [JsonIgnore]
    public bool IsCopied { get; set; }
}
