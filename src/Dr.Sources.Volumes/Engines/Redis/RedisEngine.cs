using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.Redis;

/// <summary>Redis with append-only files. It is only recognized.</summary>
internal sealed class RedisEngine : DatabaseEngine
{
    private const string Suffix = ".aof";

    public override string Name => "Redis";

    public override IReadOnlyList<string> MarkerNames => [$"*{Suffix}"];

    public override IEnumerable<FoundDatabase> Recognize(FileSamples files) =>
        files
            .DirectoriesWith(name => name.EndsWith(Suffix, StringComparison.Ordinal))
            .Select(directory => new FoundDatabase(this, directory));

    // Its directory may also hold other files, such as a log.
    public override bool Owns(string database, string entry) =>
        base.Owns(database, entry) && entry.Contains(Suffix, StringComparison.Ordinal);
}
