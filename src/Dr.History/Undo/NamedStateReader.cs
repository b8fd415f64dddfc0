using Dr.Errors;
using Dr.History.Changes;
using Dr.Modules.Restores;
using Dr.Modules.Topology;

namespace Dr.History.Undo;

/// <summary>Reads the intervals around a state that the user has named.</summary>
/// <param name="prependAsync">Adds an interval to the reader.</param>
internal sealed class NamedStateReader(
    StoredHistory history,
    TimelineReader reader,
    UnreadHistory unread,
    Func<HistoryInterval, CancellationToken, Task> prependAsync
)
{
    /// <summary>Whether the interval before the point is read in any case.</summary>
    public bool ReadsEarlier { get; init; }

    // What was deleted after the named state is needed only to account for it.
    public async Task ReadAsync(RestoreSource.FromPoint source, bool isCopy, CancellationToken cancellationToken)
    {
        try
        {
            foreach (
                var interval in isCopy
                    ? []
                    : await history.IntervalsFromAsync(RestoreParts.Etcd, source.Point, cancellationToken)
            )
            {
                await prependAsync(interval, cancellationToken);
            }
        }
        catch (DrException exception)
            when (exception.Code is ErrorCode.Damaged or ErrorCode.NoSuchPoint || exception is KeyException)
        {
            unread.Add("later", exception);
            reader.Clear();
        }

        if (reader.Intervals.Count == 0)
        {
            var replay = source.Replays.GetValueOrDefault(RestoreParts.Etcd);
            await prependAsync(new(RestoreParts.Etcd, source, replay, null), cancellationToken);
        }

        // A point that was taken during an incident must not hide its first deletions.
        try
        {
            if (
                !isCopy
                && (ReadsEarlier || source.At - source.Point.StartedAt <= MistakeSearch.Recent)
                && await history.IntervalBeforeAsync(RestoreParts.Etcd, source.Point, cancellationToken) is { } earlier
            )
            {
                await prependAsync(earlier, cancellationToken);
            }
        }
        catch (IntegrityException exception)
        {
            unread.Add("earlier", exception);
        }
    }
}
