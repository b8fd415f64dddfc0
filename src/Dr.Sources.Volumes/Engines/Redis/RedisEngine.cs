using System.Text;
using System.Text.RegularExpressions;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.Redis;

/// <summary>Redis or Valkey. A database is the directory of a server, with its dump (RDB) or its append-only files (AOF).</summary>
internal sealed partial class RedisEngine : DatabaseEngine
{
    private RedisEngine(string name)
    {
        Name = name;
        Server = new RedisServer(Prefix);
        Check = new RedisCheck(this);
    }

    public static RedisEngine Redis { get; } = new("Redis");

    public static RedisEngine Valkey { get; } = new("Valkey");

    public override string Name { get; }

    /// <summary>Begins the names of its programs.</summary>
    public string Prefix => Name.ToLowerInvariant();

    public override IReadOnlyList<string> MarkerNames => [RedisFiles.DefaultDump, "*.aof", "*.base.rdb"];

    public override IServerEngine Server { get; }

    public override IEngineCheck Check { get; }

    public override IEnumerable<FoundDatabase> Recognize(FileSamples files) =>
        from file in files.All
        where RedisFiles.IsAppendOnly(file.Path) || Path.GetFileName(file.Path) == RedisFiles.DefaultDump
        group Writer().Match(Encoding.Latin1.GetString(file.Head)) by DirectoryOf(file.Path) into headers
        // Valkey reads the files of Redis, so both are found after a migration.
        let writer = headers.MaxBy(header => header.Groups["product"].Value, StringComparer.Ordinal)
        where this == (writer.Groups["product"].Value == Valkey.Prefix ? Valkey : Redis)
        select new FoundDatabase(this, headers.Key)
        {
            Version = writer.Success ? writer.Groups["version"].Value : null,
        };

    // Its directory may also hold other files, such as a log.
    public override bool Owns(string database, string entry) => base.Owns(database, entry) && DataFile().IsMatch(entry);

    public override bool BelongsTo(string database, SnapshotDatabase server) =>
        server.Path == database && (server.Engine == Redis.Name || server.Engine == Valkey.Name);

    // The parts of an AOF are one level below the directory of their server.
    private static string DirectoryOf(string file) =>
        FileSamples.DirectoryOf(RedisFiles.IsPart(file) ? FileSamples.DirectoryOf(file) : file);

    // The first field of an RDB file. One byte has the length of its value.
    [GeneratedRegex(
        @"^(?:REDIS|VALKEY)[0-9]+..(?<product>redis|valkey)-ver.(?<version>[0-9]+\.[0-9]+\.[0-9]+)",
        RegexOptions.Singleline
    )]
    private static partial Regex Writer();

    [GeneratedRegex(@"\.(aof|rdb|manifest)$")]
    private static partial Regex DataFile();
}
