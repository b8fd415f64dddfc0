namespace Dr.Sources.Volumes.Format;

/// <summary>A database that Dr has recognized on a volume.</summary>
/// <param name="Engine">One of the constants.</param>
/// <param name="Path">Its file or directory, relative to the volume; empty for the volume's root.</param>
public sealed record SnapshotDatabase(string Engine, string Path, Consistency Consistency)
{
    public const string PostgreSql = "PostgreSQL";
    public const string MySql = "MySQL";
    public const string MariaDb = "MariaDB";
    public const string Sqlite = "SQLite";
    public const string MongoDb = "MongoDB";
    public const string Redis = "Redis";
    public const string Bbolt = "bbolt";
    public const string RocksDb = "RocksDB";

    /// <summary>For a directory with its log or a tablespace: the claim that has its data directory. Otherwise null.</summary>
    public string? PartOf { get; init; }

    /// <summary>Of its server; for PostgreSQL only the major version. Null if it has none, or if that is unknown.</summary>
    public string? Version { get; init; }

    /// <summary>The directories that its server had elsewhere than in its data directory; null if none is known.</summary>
    public IReadOnlyList<DatabasePart>? Parts { get; init; }

    public override string ToString() => $"{Engine} at /{Path}";
}

/// <param name="Name">For PostgreSQL, its path in the data directory. For MySQL, the path that the server has for it.</param>
/// <param name="Path">Relative to the volume of that claim.</param>
public sealed record DatabasePart(string Name, string Claim, string Path);
