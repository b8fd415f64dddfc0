using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The databases that the files of a volume show, and what changed between two listings.</summary>
/// <param name="Changed">Null if that is unknown, so that every file counts as changed.</param>
internal sealed record FileScan(IReadOnlyList<FoundDatabase> Databases, IReadOnlyList<string>? Changed)
{
    /// <summary>Begins the name of the directory in which a restore onto a mount point stages its files.</summary>
    public const string StagePrefix = ".dr-restore-";

    /// <summary>Begins the name of the directory in which such a restore keeps the old files.</summary>
    public const string OldDataPrefix = ".dr-before-";

    // Bounds Dr's memory, because a pod chooses the names and the content of its files.
    private const int MaxSamples = 500_000;

    /// <summary>Patterns for Dr's own directories on a volume, which are neither listed nor copied.</summary>
    public static IReadOnlyList<string> OwnDirectories { get; } =
    [$"{OldDataPrefix}*", $"{StagePrefix}*", $"{SpaceReserved.ScratchPrefix}*"];

    public static FileScan None { get; } = new([], null);

    /// <summary>The databases whose main file the listing has left out.</summary>
    public IReadOnlyList<FoundDatabase> Skipped { get; init; } = [];

    public bool IsUnchanged => Changed is [];

    /// <summary>Lists the open volume of a session.</summary>
    /// <param name="isBaseline">See <see cref="ListFiles.IsBaseline"/>.</param>
    /// <param name="progress">Receives the size of the files so far.</param>
    public static async Task<(FileScan Scan, FilesListed Listing)> RunAsync(
        NodeSession session,
        EngineCatalog engines,
        IReadOnlyList<string> skipped,
        bool isBaseline,
        Action<long> progress,
        CancellationToken cancellationToken
    )
    {
        var samples = new List<FileSample>();
        var listing = await session.ListAsync(
            new ListFiles(skipped, engines.Search) { IsBaseline = isBaseline },
            report =>
            {
                samples.AddRange(report.Samples.Take(MaxSamples - samples.Count));
                progress(report.Bytes);
            },
            cancellationToken
        );
        var skippedPaths = listing.Skipped.ToHashSet();
        var bySkipped = samples.ToLookup(sample => skippedPaths.Contains(sample.Path));
        var scan = new FileScan(engines.Recognize(bySkipped[false]), listing.Changed)
        {
            Skipped = engines.Recognize(bySkipped[true]).FindAll(found => found.Engine.IsFile),
        };
        return (scan, listing);
    }

    /// <summary>For paths relative to a volume.</summary>
    public static bool IsWithin(string path, string directory) => NodeDirectories.IsWithin($"/{path}", $"/{directory}");

    /// <summary>See <see cref="IgnorePaths"/>.</summary>
    public static bool HasPrefix(string path, IEnumerable<string> prefixes) =>
        prefixes.Any(prefix => $"{path}/".StartsWith(prefix, StringComparison.Ordinal));

    public bool HasChangedApartFrom(IReadOnlyList<string> prefixes) =>
        !prefixes.Contains("") && (Changed?.Any(entry => !HasPrefix(entry, prefixes)) ?? true);

    /// <summary>Adds what its files show to the database of a running server. Its program may have the name of a related engine.</summary>
    public SnapshotDatabase Complete(SnapshotDatabase running)
    {
        var files = Databases.FirstOrDefault(found => found.Engine.Server is not null && found.BelongsTo(running));
        return files is null
            ? running
            : running with
            {
                Engine = files.Engine.Name,
                Version = running.Version ?? files.Version,
                Identity = files.Identity,
            };
    }

    public bool HasChanged(DatabaseEngine engine, string database) =>
        Changed?.Any(entry => engine.Owns(database, entry)) ?? true;
}
