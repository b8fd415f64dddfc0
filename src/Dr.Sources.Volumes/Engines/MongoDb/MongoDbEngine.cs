using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.MongoDb;

/// <summary>MongoDB with WiredTiger. A database is the <c>dbPath</c> of a server.</summary>
internal sealed class MongoDbEngine : DatabaseEngine
{
    private const string Marker = "WiredTiger.turtle";

    public override string Name => "MongoDB";

    public override IReadOnlyList<string> MarkerNames => [Marker];

    public override IServerEngine Server { get; } = new MongoDbServer();

    public override IEngineCheck Check { get; } = new MongoDbCheck();

    public override IEnumerable<FoundDatabase> Recognize(FileSamples files) =>
        files.DirectoriesWith(name => name == Marker).Select(directory => new FoundDatabase(this, directory));

    public override bool HasRemains(string database, IReadOnlyList<string> files) =>
        files.Contains(Path.Combine(database, "_mdb_catalog.wt"));
}
