using Dr.Node.Protocol;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Databases;

/// <summary>
/// All that Dr knows about one kind of database on volumes. An engine must recognize its files. It may also have a way to copy them while
/// they are written, and a check. Paths are relative to the volume.
/// </summary>
internal abstract class DatabaseEngine
{
    /// <summary>Points and proofs store it, so it never changes.</summary>
    public abstract string Name { get; }

    /// <summary>Patterns of <c>fnmatch</c> for the names of the files that <see cref="Recognize"/> needs.</summary>
    public virtual IReadOnlyList<string> MarkerNames => [];

    /// <summary>The same for files that may have any name; null for none.</summary>
    public virtual FileSignature? Signature => null;

    /// <summary>Whether the path of a database is a file. Otherwise it is a directory.</summary>
    public virtual bool IsFile => false;

    /// <summary>Null unless Dr finds its running servers, and copies them by their own mechanism.</summary>
    public virtual IServerEngine? Server => null;

    /// <summary>Null unless Dr can copy its files again, without a server, if they changed during the first pass.</summary>
    public virtual IFileCopy? FileCopy => null;

    /// <summary>Null if a proof cannot check it.</summary>
    public virtual IEngineCheck? Check => null;

    /// <summary>Null unless it has SQL. It needs a <see cref="Check"/>, whose programs it uses.</summary>
    public virtual IEngineClient? Client => null;

    /// <summary>Null if a restore ends with its files.</summary>
    public virtual IServerRecovery? Recovery => null;

    /// <summary>Null unless it can be restored to any moment.</summary>
    public virtual IEngineLog? Log => null;

    /// <summary>Whether a server of one version opens the files that another has left after a clean stop. Most open older ones.</summary>
    public virtual bool Opens(Version server, Version files) => server >= files;

    /// <summary>The databases that some files of a volume show. Pure.</summary>
    /// <param name="files">Those that the markers and signatures of all engines have selected.</param>
    public abstract IEnumerable<FoundDatabase> Recognize(FileSamples files);

    /// <summary>The same for a snapshot that has recorded no databases, from all its files without their content.</summary>
    public virtual IEnumerable<FoundDatabase> Guess(FileSamples files) => Recognize(files);

    /// <inheritdoc cref="OutlinedDatabase.Identity"/>
    public virtual string? IdentityOf(SnapshotDatabase database) => database.Identity;

    /// <summary>The files or directories that make up a database.</summary>
    public virtual IEnumerable<string> PathsOf(string database) => [database];

    /// <summary>Whether a change of this entry is a change of the database.</summary>
    public virtual bool Owns(string database, string entry) =>
        entry.StartsWith(database, StringComparison.Ordinal)
        && PathsOf(database).Any(path => FileScan.IsWithin(entry, path));

    /// <summary>Whether the files of a database are those of a running server.</summary>
    public virtual bool BelongsTo(string database, SnapshotDatabase server) =>
        server.Engine == Name && server.Path == database;

    /// <summary>For a database that was checked before and is no longer recognized: whether it is damaged, and was not removed.</summary>
    public virtual bool HasRemains(string database, IReadOnlyList<string> files) => IsFile && files.Contains(database);
}
