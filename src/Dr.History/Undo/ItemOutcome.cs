using Dr.History.Changes;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.History.Undo;

/// <summary>What the history that was read so far says about one requested item. Pure.</summary>
/// <param name="Exists">Whether it exists at the end. A selection by kind or label always does.</param>
/// <param name="Mistake">Null for its newest state.</param>
/// <param name="IsSettled">No earlier history can change the answer.</param>
internal sealed record ItemOutcome(bool Exists, Mistake? Mistake, bool IsSettled)
{
    // A point just before the restored state must not hide the deletions that came before it.
    private static readonly TimeSpan s_lookBack = TimeSpan.FromHours(1);

    /// <summary>Whether it can be acted on if the earlier history cannot be read.</summary>
    public bool IsUsable => IsSettled || Mistake is { IsWeak: false, First.Order: > 0 };

    /// <param name="outdated">The newest interval if it does not reach the present; otherwise null.</param>
    public static ItemOutcome Of(
        Timeline timeline,
        int item,
        ObjectSelection selection,
        TargetedRequest request,
        HistoryInterval? outdated
    )
    {
        // Without it, an item that exists has no mistake.
        var beforeDeletion = request.State.BeforeDeletion;
        var exists =
            !selection.IsByName
            || timeline.Keys.Any(key => timeline.IsAliveAtEnd(key) && selection.Names(timeline.Of(key)[0].Name));
        if (exists && !beforeDeletion)
        {
            return new(exists, null, IsSettled: true);
        }

        var mistake = new MistakeSearch(timeline, item, selection, beforeDeletion)
        {
            Overwrites = request.Rollback is not null || request.Options.Overwrite,
        }.Find();
        if (exists && outdated is not null)
        {
            // The deletion is probably not stored, unless one since the newest point has left objects missing.
            var members = mistake?.Members.Where(member => member.Facts.Items.Contains(item)).ToList() ?? [];
            var isOpen =
                members.Exists(member =>
                    member is { Keeper: Keeper.User, Return: null } && member.Start.Interval == outdated
                ) && !members.Exists(member => selection.Names(member.Last.Name));
            return new(exists, isOpen ? mistake : null, IsSettled: !isOpen);
        }

        return new(exists, mistake, IsSettled: false);
    }

    /// <summary>Whether the history is read far enough to account for the deletions before the restored state too.</summary>
    /// <param name="intervals">Those that were read, oldest first.</param>
    public bool IsFinal(IReadOnlyList<HistoryInterval> intervals) =>
        IsUsable && intervals[0].Start.Point.CompletedAt < (Mistake?.First.Time ?? intervals[^1].Until) - LookBack;

    private TimeSpan LookBack => Mistake is { IsOfItem: false } ? MistakeSearch.LookBack : s_lookBack;
}
