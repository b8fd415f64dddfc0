using System.Text.RegularExpressions;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.RocksDb;

/// <summary>RocksDB or its ancestor LevelDB, by their manifest. They are only recognized.</summary>
internal sealed partial class RocksDbEngine : DatabaseEngine
{
    private RocksDbEngine(string name) => Name = name;

    public static RocksDbEngine RocksDb { get; } = new("RocksDB");

    public static RocksDbEngine LevelDb { get; } = new("LevelDB");

    public override string Name { get; }

    public override IReadOnlyList<string> MarkerNames => ["MANIFEST-[0-9]*", "OPTIONS-[0-9]*", "IDENTITY"];

    public override IEnumerable<FoundDatabase> Recognize(FileSamples files) =>
        from directory in files.DirectoriesWith(Manifest().IsMatch)
        let isRocksDb = files.In(directory).Any(file => OnlyOfRocksDb().IsMatch(Path.GetFileName(file.Path)))
        where this == (isRocksDb ? RocksDb : LevelDb)
        select new FoundDatabase(this, directory);

    // A server may use it as a storage engine, and then copies it with its other files.
    public override bool BelongsTo(string database, SnapshotDatabase server) =>
        FileScan.IsWithin(database, server.Path);

    [GeneratedRegex("^MANIFEST-[0-9]+$")]
    private static partial Regex Manifest();

    [GeneratedRegex("^(OPTIONS-[0-9]+|IDENTITY)$")]
    private static partial Regex OnlyOfRocksDb();
}
