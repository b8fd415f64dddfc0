using Dr.Errors;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Editing;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The part of a <see cref="DatabaseEngine"/> that copies databases again, without a server, after restic has read their volume.</summary>
internal interface IFileCopy
{
    /// <summary>Names the engine, and says how it is copied.</summary>
    string Method { get; }

    /// <summary>Replaces the databases in the snapshot of their volume.</summary>
    /// <exception cref="DrException">None was replaced.</exception>
    Task<FileCopyResult> RunAsync(
        SessionHost node,
        OpenVolume volume,
        IReadOnlyList<FoundDatabase> databases,
        SnapshotEditor editor,
        CancellationToken cancellationToken
    );
}

/// <param name="Failures">By path: why a database was not replaced.</param>
/// <param name="Absent">The paths of those whose directory the snapshot does not have.</param>
internal sealed record FileCopyResult(IReadOnlyDictionary<string, DrException> Failures, IReadOnlyList<string> Absent);
