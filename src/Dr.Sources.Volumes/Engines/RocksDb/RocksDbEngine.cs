using System.Text.RegularExpressions;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.RocksDb;

/// <summary>RocksDB, by its manifest. It is only recognized.</summary>
internal sealed partial class RocksDbEngine : DatabaseEngine
{
    public override string Name => "RocksDB";

    public override IReadOnlyList<string> MarkerNames => ["MANIFEST-[0-9]*"];

    public override IEnumerable<FoundDatabase> Recognize(FileSamples files) =>
        files.DirectoriesWith(Manifest().IsMatch).Select(directory => new FoundDatabase(this, directory));

    // A server may use it as a storage engine, and then copies it with its other files.
    public override bool BelongsTo(string database, SnapshotDatabase server) =>
        FileScan.IsWithin(database, server.Path);

    [GeneratedRegex("^MANIFEST-[0-9]+$")]
    private static partial Regex Manifest();
}
