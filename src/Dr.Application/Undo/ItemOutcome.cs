using Dr.Application.History;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.Application.Undo;

/// <summary>What the history that was read so far says about one requested item. Pure.</summary>
/// <param name="Exists">Whether it exists at the end. A selection by kind or label always does.</param>
/// <param name="Mistake">Null for its newest state.</param>
/// <param name="IsSettled">No earlier history can change the answer.</param>
internal sealed record ItemOutcome(bool Exists, Mistake? Mistake, bool IsSettled)
{
    /// <summary>Whether it can be acted on if the earlier history cannot be read.</summary>
    public bool IsUsable => IsSettled || Mistake is { IsWeak: false, First.Order: > 0 };

    /// <inheritdoc cref="ObjectResolution.FindDeletionsAsync" path="/param"/>
    public static ItemOutcome Of(
        Timeline timeline,
        int item,
        ObjectSelection selection,
        bool beforeDeletion,
        bool isCurrent
    )
    {
        var exists =
            !selection.IsByName
            || timeline.Keys.Any(key => timeline.IsAliveAtEnd(key) && selection.Names(timeline.Of(key)[0].Name));
        if (exists && !beforeDeletion)
        {
            return new(exists, null, IsSettled: true);
        }

        var mistake = new MistakeSearch(timeline, item, selection, beforeDeletion).Find();
        if (exists && !isCurrent)
        {
            // The deletion is probably not stored, unless a stored one has left objects missing.
            var isOpen =
                mistake?.Members.Any(member =>
                    member.Facts.Items.Contains(item) && member.Keeper == Keeper.User && member.Return is null
                ) == true
                && !mistake.Members.Any(member => selection.Names(member.Last.Name));
            return new(exists, isOpen ? mistake : null, IsSettled: !isOpen);
        }

        return new(exists, mistake, IsSettled: false);
    }

    /// <summary>Whether the history is read far enough, including the deletions shortly before the mistake.</summary>
    public bool IsFinal(HistoryInterval oldest) =>
        IsSettled || (IsUsable && oldest.Start.Point.CompletedAt < Mistake!.First.Time - MistakeSearch.Recent);
}
