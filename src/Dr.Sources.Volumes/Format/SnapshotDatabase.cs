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

    public override string ToString() => $"{Engine} at /{Path}";
}
