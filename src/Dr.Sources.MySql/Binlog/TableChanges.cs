using System.Runtime.CompilerServices;
using Dr.Modules.Browsing;
using Dr.Segments;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Binlog;

/// <summary>Lists what each stored transaction did to each table.</summary>
internal static class TableChanges
{
    /// <summary>Of the tables that a restore loads, before it drops the old ones and renames these.</summary>
    public const string StagingPrefix = "dr_restore_";

    public static async IAsyncEnumerable<LoggedChange> ListAsync(
        ChangeReplay replay,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var (hasChecksums, transaction) = (false, new List<LoggedChange>());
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
                    transaction.AddRange(Marked([.. OfDefinition(record, QueryEvent.Of(events[0]))], staged));
                    break;
                case BinlogRecords.Rows:
                    transaction.AddRange(Marked([.. OfRows(record, events)], staged));
                    break;
            }
        }

        foreach (var change in Summed(transaction))
        {
            yield return change;
        }
    }

    /// <param name="staged">The staging tables that exist. Is updated.</param>
    private static List<LoggedChange> Marked(List<LoggedChange> changes, HashSet<string> staged)
    {
        var marked =
            staged.Count == 0
                ? changes
                : changes.ConvertAll(change => change with { IsDuringRestore = !change.IsOfContent });
        foreach (
            var change in changes.Where(change =>
                change.Name.Contains($".{StagingPrefix}", StringComparison.Ordinal)
                && !change.Name.EndsWith(MySqlSteps.JournalTable, StringComparison.Ordinal)
            )
        )
        {
            _ = change.Type == ChangeType.Deleted ? staged.Remove(change.Name) : staged.Add(change.Name);
        }

        return marked;
    }

    private static IEnumerable<LoggedChange> Summed(List<LoggedChange> transaction) =>
        transaction
            .GroupBy(change => change with { Rows = null })
            .Select(same => same.Key with { Rows = same.Aggregate((long?)0, (sum, change) => sum + change.Rows) });

    private static IEnumerable<LoggedChange> OfRows(ChangeRecord record, List<BinlogEvent> events) =>
        from rows in events
        where rows.IsRows
        let map = events.First(other => !other.IsRows && other.TableId == rows.TableId)
        select new LoggedChange(
            $"{map.Table.Schema}.{map.Table.Name}",
            RowCounter.TypeOf(rows),
            record.Time,
            record.After
        )
        {
            IsOfContent = true,
            Rows = RowCounter.Count(map, rows),
        };

    private static IEnumerable<LoggedChange> OfDefinition(ChangeRecord record, QueryEvent query)
    {
        var statement = new LoggedStatement(query);
        var subjects = statement.IsUncommitted ? [] : statement.Subjects;
        return subjects.Select(
            (name, index) =>
                new LoggedChange(
                    name,
                    statement.TableVerb switch
                    {
                        "CREATE" => ChangeType.Created,
                        "DROP" or "TRUNCATE" => ChangeType.Deleted,
                        "RENAME" => index % 2 == 0 ? ChangeType.Deleted : ChangeType.Created,
                        _ => ChangeType.Changed,
                    },
                    record.Time,
                    record.After
                )
                {
                    IsOfContent = statement.TableVerb == "TRUNCATE",
                    Statement = query.Text,
                }
        );
    }
}
