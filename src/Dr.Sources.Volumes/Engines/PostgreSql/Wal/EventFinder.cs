using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>Finds the transactions that have destroyed data. It names them later, when the catalog has been read again.</summary>
internal sealed class EventFinder(TableCatalog catalog)
{
    // Fewer rows count only if they are at least half of their table.
    private const int ManyRows = 100;
    private const int FewestDeleted = 3;
    private const int FewestUpdated = 10;

    private const uint FirstUserFile = 16384;

    private readonly OpenTransactions _open = new();
    private readonly List<(DateTimeOffset Time, Candidate Candidate)> _pending = [];
    private readonly List<(DateTimeOffset Time, KnownDatabase Database, uint[] Transactions)> _altered = [];
    private readonly DeletionSeries _series = new();

    public TableCatalog Catalog => catalog;

    public DatabaseDrops Drops { get; private set; } = new();

    /// <summary>The databases whose catalog <see cref="MoveTo"/> needs.</summary>
    public HashSet<KnownDatabase> Needed =>
        [.. _pending.Select(pair => pair.Candidate.Database), .. _altered.Select(change => change.Database)];

    /// <summary>Forgets the open transactions.</summary>
    public void Reset()
    {
        _open.Clear();
        Drops = new();
    }

    /// <param name="record">Any but a commit.</param>
    public void Add(WalRecord record, DateTimeOffset confirmed)
    {
        Drops.Add(record, confirmed);
        switch (record.Kind)
        {
            case WalKind.Shutdown or WalKind.Promotion:
                Reset();
                break;
            case WalKind.Abort or WalKind.AbortPrepared:
                _open.End(record);
                break;
            case WalKind.CreateFile:
                catalog[RelationFile.Read(record.Decode(out _)).Database].HasNewFile = true;
                _open.Add(record);
                break;
            case WalKind.Insert or WalKind.MultiInsert or WalKind.Update or WalKind.Delete or WalKind.NewPage:
                _open.Add(record);
                break;
        }
    }

    /// <summary>Adds a commit to the segment that it ends.</summary>
    public void Commit(WalRecord record, DateTimeOffset time, OpenSegment segment)
    {
        var (uses, removed, ids) = _open.End(record);
        var found = new List<Candidate>();
        var altered = uses.Find(use => use.Updated > 0 && IsOfColumns(use.File));
        var classes = Count(uses, record.End, found);
        foreach (var file in removed)
        {
            if (catalog[file.Database].Files.Remove(file.Number, out var table))
            {
                found.Add(
                    new(catalog[file.Database], table, LogEventKind.DropTable, table.Rows)
                    {
                        Classes = classes,
                        Uses = uses,
                    }
                );
            }
        }

        found.RemoveAll(candidate =>
            candidate.Table is { Name: "" } or { File: < FirstUserFile } || candidate is { Table.Name: null, Rows: 0 }
        );
        time = segment.AddCommit(time, isApart: found.Count > 0 || altered is not null);
        _pending.AddRange(found.Select(candidate => (time, candidate)));
        foreach (var use in uses.Where(use => use.File.Database != 0))
        {
            _series.Add(catalog[use.File.Database], use, time);
        }

        if (altered is not null)
        {
            catalog.Invalidate(altered.File.Database, isUrgent: true);
            _altered.Add((time, catalog[altered.File.Database], ids));
        }

        if (Drops.Commit(record.Transaction, time) is var (id, since))
        {
            var rows = catalog[id].Files.Values.Where(table => table.Name is [_, ..]).Sum(table => table.Rows);
            segment.MarkInexact(since, time);
            segment.Add(new(since, LogEventKind.DropDatabase, catalog[id].Name ?? $"(database {id})", rows));
            catalog.Remove(id);
        }
    }

    /// <summary>Adds what it has found to the segment that has those commits.</summary>
    public void MoveTo(OpenSegment segment)
    {
        foreach (var (time, candidate) in _pending)
        {
            var (database, table, kind, rows) = candidate;
            if (table.Name != "" && (kind == LogEventKind.DropTable ? KindOfRemoval(candidate) : kind) is { } certain)
            {
                segment.Add(new(time, certain, database.NameOf(table), rows) { RowsLeft = candidate.RowsLeft });
            }
        }

        foreach (var (time, database, transactions) in _altered)
        {
            foreach (var (table, column) in database.Columns.DroppedBy(transactions))
            {
                segment.Add(new(time, LogEventKind.DropColumn, database.NameOf(table), 0) { Column = column });
            }
        }

        _series.TakeEnded(segment.Until).ForEach(segment.Add);
        _pending.Clear();
        _altered.Clear();
    }

    private bool IsOfColumns(RelationFile file) =>
        file.Number == KnownColumns.AttributeTable
        || catalog[file.Database].Files.GetValueOrDefault(file.Number)?.Id == KnownColumns.AttributeTable;

    // DROP deletes a row of pg_class, and TRUNCATE updates one. VACUUM FULL and ALTER TABLE create a table, fill it, and drop one.
    private static LogEventKind? KindOfRemoval(Candidate removal)
    {
        var mayBeRewritten = removal.Classes is { Inserted: > 0, Deleted: > 0 };
        var isCurrent = removal.Database is { DueAt: null, Present: not null };
        if (!isCurrent || !removal.Database.Present!.TryGetValue(removal.Table.Id, out var now))
        {
            if (mayBeRewritten && (!isCurrent || removal.Table.Name is null))
            {
                return null;
            }

            return removal.Classes is { Deleted: 0 } ? LogEventKind.Truncate : LogEventKind.DropTable;
        }

        var use = removal.Uses.Find(use => use.File.Number == now.File);
        var isEmptied = !mayBeRewritten || (use is { Inserted: 0 } && removal.Rows > 0);
        return isEmptied && use?.IsCopied != true && now.Name != "" ? LogEventKind.Truncate : null;
    }

    private static bool IsLarge(long rows, long fewest, KnownTable table) =>
        rows >= ManyRows || (rows >= fewest && 2 * rows >= table.Rows);

    /// <returns>The changes of <c>pg_class</c>; null if none is known.</returns>
    private FileUse? Count(List<FileUse> uses, long position, List<Candidate> found)
    {
        FileUse? classes = null;
        foreach (var use in uses)
        {
            var database = catalog[use.File.Database];
            if (use.File.Database == 0)
            {
                catalog.Invalidate(0, isUrgent: true);
                continue;
            }

            var table = database.TableOf(use.File.Number);
            table.Rows += position > table.CountedUntil ? use.Inserted : use.Deleted;
            table.IsCopied |= use.IsCopied;

            // The last batches of a series are half of what is left.
            if (IsLarge(use.Deleted, _series.IsEmptying(table) ? ManyRows : FewestDeleted, table))
            {
                found.Add(
                    new(database, table, LogEventKind.Delete, use.Deleted)
                    {
                        RowsLeft = use.Deleted <= table.Rows ? table.Rows - use.Deleted : null,
                    }
                );
            }

            if (IsLarge(use.Updated, FewestUpdated, table))
            {
                found.Add(new(database, table, LogEventKind.Update, use.Updated));
            }

            table.Rows = Math.Max(0, table.Rows - use.Deleted);
            if (table.Id == TableCatalog.ClassTable || table.File == TableCatalog.ClassTable)
            {
                classes = use;
                catalog.Invalidate(use.File.Database, database.HasNewFile);
                database.HasNewFile = false;
            }
        }

        return classes;
    }

    /// <param name="Kind"><see cref="LogEventKind.DropTable"/> for any removal of a file.</param>
    private sealed record Candidate(KnownDatabase Database, KnownTable Table, LogEventKind Kind, long Rows)
    {
        public FileUse? Classes { get; init; }

        public List<FileUse> Uses { get; init; } = [];

        public long? RowsLeft { get; init; }
    }
}
