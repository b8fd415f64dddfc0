using System.Runtime.CompilerServices;
using Dr.Modules.Browsing;
using Dr.Segments;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Binlog;

/// <summary>Lists what each stored transaction did to each table.</summary>
internal static class TableChanges
{
    /// <param name="cascades">Those at the start. Is updated.</param>
    public static async IAsyncEnumerable<LoggedChange> ListAsync(
        ChangeReplay replay,
        Cascades cascades,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var hasChecksums = false;
        var transaction = new List<LoggedChange>();
        var staged = new HashSet<string>();
        await foreach (var record in replay.ReadAsync(cancellationToken))
        {
            using var bytes = new MemoryStream(record.Body.ToArray());
            var events = BinlogEvent.ReadAll(bytes, hasChecksums).ToList();
            switch (record.Kind)
            {
                case BinlogRecords.Format:
                    hasChecksums = events[0].HasChecksum;
                    foreach (var change in Summed(transaction))
                    {
                        yield return change;
                    }

                    transaction.Clear();
                    break;
                case BinlogRecords.Definition:
                    transaction.AddRange(Marked([.. OfDefinition(record, QueryEvent.Of(events[0]), cascades)], staged));
                    break;
                case BinlogRecords.Rows:
                    transaction.AddRange(Marked([.. OfRows(record, events, cascades)], staged));
                    break;
            }
        }

        foreach (var change in Summed(transaction))
        {
            yield return change;
        }
    }

    /// <summary>Leaves out the tables that a restore uses itself.</summary>
    /// <param name="staged">The staging tables that exist. Is updated.</param>
    private static List<LoggedChange> Marked(List<LoggedChange> changes, HashSet<string> staged)
    {
        var marked =
            staged.Count == 0
                ? changes
                : changes.ConvertAll(change => change with { IsDuringRestore = !change.IsOfContent });
        foreach (
            var change in changes.Where(change =>
                change.Name.Contains($".{TablePlan.StagingPrefix}", StringComparison.Ordinal)
                && change is { IsOfContent: false, Type: not ChangeType.Changed }
                && !change.Name.EndsWith(MySqlSteps.JournalTable, StringComparison.Ordinal)
            )
        )
        {
            _ = change.Type == ChangeType.Deleted ? staged.Remove(change.Name) : staged.Add(change.Name);
        }

        return marked.FindAll(change =>
            !change.Name.Contains($".{TablePlan.StagingPrefix}", StringComparison.Ordinal)
            && !change.Name.Contains($".{TablePlan.OldPrefix}", StringComparison.Ordinal)
        );
    }

    private static IEnumerable<LoggedChange> Summed(List<LoggedChange> transaction) =>
        transaction
            .GroupBy(change => change with { Rows = null })
            .Select(same => same.Key with { Rows = same.Aggregate((long?)0, (sum, change) => sum + change.Rows) });

    private static IEnumerable<LoggedChange> OfRows(ChangeRecord record, List<BinlogEvent> events, Cascades cascades) =>
        from rows in events
        where rows.IsRows
        let map = events.First(other => !other.IsRows && other.TableId == rows.TableId)
        let own = new LoggedChange(
            $"{map.Table.Schema}.{map.Table.Name}",
            RowCounter.TypeOf(rows),
            record.Time,
            record.After
        )
        {
            IsOfContent = true,
        }
        let children = own.Type == ChangeType.Deleted && rows.ChecksForeignKeys ? cascades.Below(own.Name) : []
        from change in children
            .Select(child => own with { Name = child, Cascade = own.Name })
            .Prepend(own with { Rows = RowCounter.Count(map, rows) })
        select change;

    private static IEnumerable<LoggedChange> OfDefinition(ChangeRecord record, QueryEvent query, Cascades cascades)
    {
        var statement = new LoggedStatement(query);
        var verb = statement.TableVerb;
        var subjects = statement.IsUncommitted ? [] : statement.Subjects;
        if (verb is "CREATE" or "REPLACE" or "ALTER" && statement.Subject.Split('.', 2) is [var schema, var table])
        {
            cascades.Learn(schema, table, query.Text, query.Quoting);
        }

        return from subject in subjects.Index()
            from type in (ChangeType[])(
                verb switch
                {
                    "CREATE" => [ChangeType.Created],
                    "REPLACE" => [ChangeType.Deleted, ChangeType.Created],
                    "DROP" or "TRUNCATE" or "PARTITION" => [ChangeType.Deleted],
                    "RENAME" => [subject.Index % 2 == 0 ? ChangeType.Deleted : ChangeType.Created],
                    _ => [ChangeType.Changed],
                }
            )
            select new LoggedChange(subject.Item, type, record.Time, record.After)
            {
                IsOfContent = verb is "TRUNCATE" or "PARTITION",
                IsRenamed = verb == "RENAME",
                IsOfAllContent = verb == "TRUNCATE",
                Statement = query.Text,
            };
    }
}
