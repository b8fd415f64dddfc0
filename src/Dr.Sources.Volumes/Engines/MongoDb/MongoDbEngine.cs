using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.MongoDb;

/// <summary>MongoDB with WiredTiger. A database is the <c>dbPath</c> of a server.</summary>
internal sealed class MongoDbEngine : DatabaseEngine
{
    private const string Marker = "WiredTiger.turtle";

    // It upgrades only from the previous release series.
    public override bool Opens(Version server, Version files) => server >= files && server.Major - files.Major <= 1;

    public override string Name => "MongoDB";

    public override IReadOnlyList<string> MarkerNames => [Marker];

    public override IServerEngine Server { get; } = new MongoDbServer();

    public override IEngineCheck Check { get; } = new MongoDbCheck();

    /// <summary>Newer servers keep a second instance of WiredTiger for large queries, and discard it when they start.</summary>
    public static bool IsTemporary(string path) => $"/{path}/".Contains("/_tmp/spilldb/", StringComparison.Ordinal);

    public override IEnumerable<FoundDatabase> Recognize(FileSamples files) =>
        files
            .DirectoriesWith(name => name == Marker)
            .Where(directory => !IsTemporary(directory))
            .Select(directory => new FoundDatabase(this, directory));

    public override bool HasRemains(string database, IReadOnlyList<string> files) =>
        files.Contains(Path.Combine(database, "_mdb_catalog.wt"));
}
