using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Sources.MySql.Binlog;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery;

/// <summary>Counts the stored changes that are later than the restored state, and are lost with the tables or schemas that it replaces.</summary>
internal static class DiscardedChanges
{
    /// <param name="replaced">Each a schema, or <c>schema.table</c>.</param>
    public static async Task<List<Discarded>> CountAsync(
        RestoreSource source,
        IReadOnlyList<string> replaced,
        CancellationToken cancellationToken
    )
    {
        var stored = (source as RestoreSource.FromPoint) is { } point ? point.Base ?? point : null;
        try
        {
            if (
                replaced.Count > 0
                && stored?.ReadAllChangesAsync is { } read
                && await read(MySqlFacts.SourceName, cancellationToken) is { } all
            )
            {
                var from = stored.Replays.GetValueOrDefault(MySqlFacts.SourceName)?.End ?? all.Start;
                var counts = new Dictionary<(string, ChangeType?), long>();
                await foreach (
                    var change in TableChanges
                        .ListAsync(all, new Cascades(), cancellationToken)
                        .Where(change => change.After >= from)
                )
                {
                    foreach (var name in replaced.Where(name => PointItem.IsBelow(change.Name, name, '.')))
                    {
                        var key = (name, change.Rows is null ? null : (ChangeType?)change.Type);
                        counts[key] = counts.GetValueOrDefault(key) + (change.Rows ?? 1);
                    }
                }

                return
                [
                    .. replaced.Select(name =>
                        Describe(name, type => counts.GetValueOrDefault((name, type)), all.Reached)
                    ),
                ];
            }
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            // The restore itself may not need the changes that cannot be read.
        }

        return
        [
            .. replaced.Select(name => new Discarded(
                name,
                null,
                "all later changes; their number is unknown, because they are not stored"
            )),
        ];
    }

    private static Discarded Describe(string name, Func<ChangeType?, long> count, DateTimeOffset until)
    {
        var inserted = count(ChangeType.Created);
        var updated = count(ChangeType.Changed);
        var deleted = count(ChangeType.Deleted);
        return new Discarded(
            name,
            inserted + updated + deleted,
            $"{HumanText.Count(inserted + updated + deleted, "later row change")} ({inserted} inserted, {updated} updated, {deleted} deleted)"
                + (count(null) > 0 ? $" and {HumanText.Count(count(null), "other statement")}" : "")
                + $" up to {HumanText.Time(until)}, and any since"
        );
    }
}
