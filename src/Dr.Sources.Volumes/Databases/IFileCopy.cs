using Dr.Errors;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Editing;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The part of a <see cref="DatabaseEngine"/> that copies databases without a server, if they are too busy to share the moment of other files.</summary>
internal interface IFileCopy
{
    /// <summary>Names the engine, and says how it is copied.</summary>
    string Method { get; }

    /// <summary>The files that the engine rebuilds when it opens a database, so that their changes do not matter.</summary>
    IEnumerable<string> RebuiltPathsOf(string database);

    /// <summary>Replaces the databases in the snapshot of their volume.</summary>
    /// <returns>By path: why a database was not replaced.</returns>
    /// <exception cref="DrException">None was replaced.</exception>
    Task<IReadOnlyDictionary<string, DrException>> RunAsync(
        SessionHost node,
        OpenVolume volume,
        IReadOnlyList<FoundDatabase> databases,
        SnapshotEditor editor,
        CancellationToken cancellationToken
    );
}
