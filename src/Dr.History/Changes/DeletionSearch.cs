using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.Wording;
using Dr.Modules.Browsing;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.History.Changes;

/// <summary>Finds where the last deletion began, for a table, or for objects whose points have no etcd.</summary>
/// <param name="since">How far back to search.</param>
internal sealed class DeletionSearch(StoredHistory history, DateTimeOffset since)
{
    // One command deletes its objects in quick succession.
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(10);

    /// <summary>What the user should know about the deletions that were found.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>The changes of the tables that still exist. <see cref="TableDeletions"/> chooses among them for all together.</summary>
    public List<HistoryChange> OfTables { get; } = [];

    /// <param name="isRequested">If false, the search ends if the item exists.</param>
    /// <param name="isCurrent">Whether the stored changes reach the present. If not, the deletion may be later than they are.</param>
    /// <returns>Null if the item exists, and the store has no deletion that can be meant.</returns>
    /// <exception cref="DrException">The item is unknown, or several deletions can be meant (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task<HistoryChange?> FindAsync(
        ItemPath item,
        bool isRequested,
        bool isCurrent,
        CancellationToken cancellationToken
    )
    {
        var isTable = item.Part != RestoreParts.Objects;
        var isByName = isTable || new ObjectSelection([], [item.Name]).IsByName;
        var changes = new List<HistoryChange>();
        var exists = (bool?)null;
        await foreach (var (_, found) in history.ReadAsync(item, since, withPatches: false, cancellationToken))
        {
            exists ??= !isByName || found.Present.Values.Any(isNamed => isNamed || isTable);
            if (exists.Value && !isRequested)
            {
                return null;
            }

            if (exists.Value && isTable)
            {
                OfTables.InsertRange(
                    0,
                    found.Changes.Where(change => isCurrent || change.IsOfRows || change.IsRestore)
                );
                continue;
            }

            changes.InsertRange(0, found.Changes.Where(change => !change.IsRoutine));
            var whole = changes.FindLastIndex(change => change is { IsNamed: true, Change: ChangeType.Deleted });
            // After the deletion of the whole, only what follows its new creation is another deletion.
            var created =
                whole < 0
                    ? 0
                    : changes.FindIndex(whole, change => change is { IsNamed: true, Change: ChangeType.Created });
            // A schema may have lost its tables one by one.
            var partial =
                (exists.Value || (isTable && whole < 0)) && created >= 0
                    ? StartOfLastDeletion(changes[created..])
                    : null;
            if (whole >= 0 && (isCurrent || !exists.Value))
            {
                return partial is null ? Noted(changes, whole) : throw Ambiguous(item, changes[whole], partial);
            }

            if (partial is not null || (exists.Value && !isCurrent))
            {
                return partial is null || (!isCurrent && !isTable && IsUndone(partial, changes))
                    ? null
                    : Noted(changes, changes.IndexOf(partial));
            }
        }

        return exists is true ? null : throw await history.UnknownAsync(item, since, cancellationToken);
    }

    /// <summary>Pure. The result is never before a change that is not a deletion, so that no such change is lost.</summary>
    internal static HistoryChange? StartOfLastDeletion(List<HistoryChange> changes)
    {
        var at = changes.FindLastIndex(change => change.Change == ChangeType.Deleted);
        while (at > 0 && Continues(changes[at - 1], changes[at]))
        {
            at--;
        }

        return at < 0 ? null : changes[at];
    }

    internal static bool Continues(HistoryChange earlier, HistoryChange later) =>
        (earlier.Change, later.Change) is (ChangeType.Deleted, ChangeType.Deleted)
        && later.Time - earlier.Time <= s_pause;

    private static bool IsUndone(HistoryChange deletion, List<HistoryChange> changes) =>
        changes[changes.IndexOf(deletion)..]
            .GroupBy(change => change.Name)
            .All(ofItem => ofItem.Last().Change != ChangeType.Deleted);

    private static string Before(HistoryChange change) => change.Interval.Before(change, null);

    private static DrException Ambiguous(ItemPath item, HistoryChange whole, HistoryChange partial) =>
        new(
            ErrorCode.Usage,
            $"{item} has two deletions: it was deleted at {HumanText.Time(whole.Time)} and created again, and contents of it were deleted at {HumanText.Time(partial.Time)}",
            $"instead of --before-deletion, use `{Before(whole)}` for the first, or `{Before(partial)}` for the second"
        );

    private HistoryChange Noted(List<HistoryChange> changes, int index)
    {
        var deletion = changes[index];
        if (
            !deletion.IsCompared
            && StartOfLastDeletion(changes[..index]) is { } earlier
            && deletion.Time - earlier.Time < TimeSpan.FromMinutes(5)
        )
        {
            Notes.Add(
                $"an earlier deletion, of {(earlier.IsOfRows ? "rows of " : "")}{earlier.Part}:{earlier.Name} at {HumanText.Time(earlier.Time)}, is NOT undone; `{Before(earlier)}` undoes it too"
            );
        }

        return deletion;
    }
}
