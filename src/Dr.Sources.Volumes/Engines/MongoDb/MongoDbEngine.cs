using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.MongoDb;

/// <summary>MongoDB, by a file of its storage engine. It is only recognized.</summary>
internal sealed class MongoDbEngine : DatabaseEngine
{
    private const string Marker = "WiredTiger.turtle";

    public override string Name => "MongoDB";

    public override IReadOnlyList<string> MarkerNames => [Marker];

    public override IEnumerable<FoundDatabase> Recognize(FileSamples files) =>
        files.DirectoriesWith(name => name == Marker).Select(directory => new FoundDatabase(this, directory));
}
