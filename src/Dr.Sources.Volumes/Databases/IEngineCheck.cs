using Dr.Infrastructure.Confinement;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The part of a <see cref="DatabaseEngine"/> that checks a restored database in a proof.</summary>
internal interface IEngineCheck
{
    /// <summary>The versions of one series open each other's files, so they need the same programs. Null if that is unknown, or does not matter.</summary>
    string? SeriesOf(string? version) => null;

    /// <summary>The programs that it calls by name, which are in the directory of the server's program.</summary>
    IReadOnlyList<string> Tools => [];

    /// <summary>The name under which a program file acts as the server, if it has several functions.</summary>
    string ServerNameOf(string file) => file;

    /// <summary>Searches this machine, for a database whose own programs cannot be used.</summary>
    /// <returns>Null if no program can check that series.</returns>
    Task<RequiredServer?> FindProgramsAsync(
        string? series,
        EnginePrograms installed,
        CancellationToken cancellationToken
    );

    /// <summary>The other directories that the check needs. Each is linked into the data directory under its name.</summary>
    IReadOnlyList<DatabasePart> PartsOf(SnapshotDatabase database) => [];

    /// <summary>The entries that the check needs, and that had their content outside the restored directories.</summary>
    /// <param name="data">The restored data directory.</param>
    /// <param name="links">Its links, which were removed. Configuration files, certificates and sockets are not among them.</param>
    IEnumerable<string> FindElsewhere(string data, IEnumerable<string> links) => [];

    Task<EngineVerdict> RunAsync(RestoredDatabase database, CancellationToken cancellationToken);
}

/// <summary>A check that can take many small databases at once, each of which is a file.</summary>
internal interface IBatchCheck : IEngineCheck
{
    /// <param name="files">Relative to <c>data</c> in the folder.</param>
    /// <returns>For each file, its verdict if it has passed, and otherwise null. Empty if the checks could not run.</returns>
    Task<IReadOnlyList<EngineVerdict?>> RunAllAsync(
        ConfinedFolder folder,
        IReadOnlyList<string> files,
        CancellationToken cancellationToken
    );
}

/// <summary>A database that is ready for its check.</summary>
/// <param name="Folder">Has it in <c>data</c>: all that was in its directory, or its files.</param>
internal sealed record RestoredDatabase(
    SnapshotDatabase Database,
    ConfinedFolder Folder,
    CheckPrograms Programs,
    TimeProvider Clock
);
