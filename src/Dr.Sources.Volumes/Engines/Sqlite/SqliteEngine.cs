using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.Sqlite;

/// <summary>SQLite, whose file may have any name.</summary>
internal sealed class SqliteEngine : DatabaseEngine
{
    private const string Wal = "-wal";

    // The smallest size of a page.
    private const int BlockSize = 512;

    public override string Name => "SQLite";

    public override IReadOnlyList<string> MarkerNames => [$"*{Wal}"];

    public override FileSignature Signature { get; } = new(0, [.. "SQLite format 3\0"u8], BlockSize);

    public override bool IsFile => true;

    public override IFileCopy FileCopy { get; } = new SqliteCopy();

    public override IEngineCheck Check { get; } = new SqliteCheck();

    public override IEngineClient Client { get; } = new SqliteClients();

    public override IEnumerable<FoundDatabase> Recognize(FileSamples files) =>
        from file in files.All
        where Signature.IsIn(file.Head)
        let walSize = files.Find(file.Path + Wal)?.Size ?? 0
        select new FoundDatabase(this, file.Path) { Size = file.Size + walSize };

    /// <remarks>Only their content can confirm them.</remarks>
    public override IEnumerable<FoundDatabase> Guess(FileSamples files) =>
        from file in files.All
        where file.Size > 0 && file.Size % BlockSize == 0
        where Path.GetExtension(file.Path) is ".db" or ".db3" or ".sqlite" or ".sqlite3"
        select new FoundDatabase(this, file.Path);

    /// <remarks>Without the index of its WAL, which SQLite rebuilds.</remarks>
    public override IEnumerable<string> PathsOf(string database) => [database, database + Wal, $"{database}-journal"];
}
