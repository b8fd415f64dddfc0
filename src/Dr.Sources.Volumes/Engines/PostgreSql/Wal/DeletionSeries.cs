using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>Finds the tables that lose most of their rows in many transactions, each of which may be too small to be listed. Pure.</summary>
internal sealed class DeletionSeries
{
    private const int FewestRows = 100;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(10);

    private readonly Dictionary<KnownTable, Series> _open = [];
    private readonly List<Series> _ended = [];

    /// <summary>Call it when the estimate of the table has the transaction.</summary>
    public void Add(KnownDatabase database, FileUse use, DateTimeOffset time)
    {
        if (!database.Files.TryGetValue(use.File.Number, out var table))
        {
            return;
        }

        if (_open.TryGetValue(table, out var series) && time - series.Last > s_pause)
        {
            End(series);
            series = null;
        }

        if (series is null && use.Deleted <= use.Inserted)
        {
            return;
        }

        series ??= _open[table] = new(database, table, time, table.Rows + use.Deleted - use.Inserted);
        series.Lost += use.Deleted - use.Inserted;
        if (use.Deleted > 0)
        {
            series.Transactions++;
            series.Last = time;
        }

        // A queue gets as many rows as it loses.
        if (series.Lost <= 0 || (series.Lost >= FewestRows && series.Lost == series.RowsBefore))
        {
            End(series);
        }
    }

    /// <summary>Whether the table is in a series that will be listed.</summary>
    public bool IsEmptying(KnownTable table) => _open.TryGetValue(table, out var series) && series.IsLarge;

    /// <summary>Removes and returns those that have ended by a time. Each has the time of its first transaction.</summary>
    public List<LogEvent> TakeEnded(DateTimeOffset now)
    {
        _open.Values.Where(series => now - series.Last > s_pause).ToList().ForEach(End);
        var events = _ended.ConvertAll(series => new LogEvent(
            series.First,
            LogEventKind.Delete,
            series.Database.NameOf(series.Table),
            series.Lost
        )
        {
            Transactions = series.Transactions,
        });
        _ended.Clear();
        return events;
    }

    private void End(Series series)
    {
        _open.Remove(series.Table);
        if (series.IsLarge)
        {
            _ended.Add(series);
        }
    }

    private sealed record Series(KnownDatabase Database, KnownTable Table, DateTimeOffset First, long RowsBefore)
    {
        public DateTimeOffset Last { get; set; }

        public long Lost { get; set; }

        public long Transactions { get; set; }

        public bool IsLarge =>
            Transactions > 1 && Lost >= FewestRows && 2 * Lost >= RowsBefore && Table.Name is [_, ..];
    }
}
