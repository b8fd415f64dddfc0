using Dr.Modules.Browsing;

namespace Dr.History.Changes;

/// <summary>Separates what users did from what the controllers of Kubernetes did in response. Pure.</summary>
internal static class ControllerChanges
{
    // The default progress deadline of a rollout. The status of an owner changes with each pod, but does not show why.
    private static readonly TimeSpan s_rollout = TimeSpan.FromMinutes(10);

    /// <summary>The changes without the routine ones and those of controllers.</summary>
    /// <param name="changes">Oldest first.</param>
    public static IEnumerable<HistoryChange> Except(IEnumerable<HistoryChange> changes)
    {
        // By uid, or by the name of a deleted namespace.
        var causes = new Dictionary<string, DateTimeOffset>();
        foreach (var change in changes.Where(change => !change.IsRoutine))
        {
            if (change is { Change: not ChangeType.Created, Origin.Uid: { } uid })
            {
                causes[change.IsNamespaceDeletion ? change.Namespace! : uid] = change.Time;
            }

            if (!change.IsOfController || IsUnexplainedDeletion(change, causes))
            {
                yield return change;
            }
        }
    }

    // Such as `kubectl delete pod` or an eviction.
    private static bool IsUnexplainedDeletion(HistoryChange change, Dictionary<string, DateTimeOffset> causes) =>
        change is { Change: ChangeType.Deleted, IsCompared: false, Origin.PodOwner: { } owner, Namespace: { } space }
        && change.Time - causes.GetValueOrDefault(owner) > s_rollout
        && change.Time - causes.GetValueOrDefault(space) > s_rollout;
}
