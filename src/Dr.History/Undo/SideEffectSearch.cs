using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.History.Undo;

/// <summary>Finds what else the commands of an incident have done. It adds rows to a choice, and no objects. Pure.</summary>
internal sealed class SideEffectSearch(Timeline timeline, Incident incident, ObjectChoice choice)
{
    // Other users work in other namespaces, so only kubectl's own pace, five requests a second, counts as evidence there.
    private static readonly TimeSpan s_nextRequest = TimeSpan.FromMilliseconds(250);

    public void AddAll()
    {
        foreach (
            var first in incident.Revisions.OrderBy(record => record.Order).DistinctBy(record => record.Facts!.Release)
        )
        {
            AddRelease(first, Timeline.End);
        }

        foreach (var record in incident.Roots.Select(root => root.Deployment).OfType<ObjectState>().Distinct())
        {
            var end = timeline
                .Of(record.Key)
                .FirstOrDefault(state => state.Order > record.Order && state.Facts?.Record?.IsDeploying != true);
            AddRelease(record, end?.Order ?? Timeline.End);
        }

        AddOwners();
        var applies = AddDeletingApplies();
        AddAppliesElsewhere([.. applies, .. incident.Applies]);
        AddDeletionsElsewhere();
    }

    /// <summary>Splits changes wherever the pause between two is longer than a limit.</summary>
    private static List<List<ObjectState>> Bursts(IEnumerable<ObjectState> changes, TimeSpan maxPause)
    {
        var bursts = new List<List<ObjectState>>();
        foreach (var change in changes.Where(change => !change.IsLate).Distinct().OrderBy(change => change.Order))
        {
            if (bursts.Count == 0 || change.Time - bursts[^1][^1].Time > maxPause)
            {
                bursts.Add([]);
            }

            bursts[^1].Add(change);
        }

        return bursts;
    }

    private void AddRelease(ObjectState record, int end)
    {
        var release = record.Facts!.Release;
        var changes = timeline
            .Keys.SelectMany(timeline.Of)
            .Where(state => state.IsAlive && IsPart(state.Order, state.Facts!));
        foreach (var change in changes.Where(change => change.IsDifferent))
        {
            Add(change, record, $"by a deployment of the Helm release {release}", LossKind.Changed);
        }

        foreach (var removal in timeline.Removals.Where(removal => IsPart(removal.Order, removal.Facts)))
        {
            AddTree(removal, LossKind.Missing);
        }

        bool IsPart(int order, StateFacts facts) =>
            order >= record.Order
            && order < end
            && facts is { Record: null, Keeper: Keeper.User }
            && facts.Release == release;
    }

    // An operator deletes what a changed resource no longer asks for, and will delete the restored object too.
    private void AddOwners()
    {
        var byUid = timeline
            .UserChanges.Where(change => change.Previous is not null)
            .ToLookup(change => change.Facts!.Uid);
        var changes =
            from root in incident.Roots
            from change in root.Facts.Owners.SelectMany(owner => byUid[owner])
            where
                change.Order > root.Born.Order
                && change.Order < root.Order
                && root.Time - change.Time <= MistakeSearch.Pause
            where change.Time <= incident.CertainUntil
            select change;
        foreach (var change in changes)
        {
            Add(change, change, "just before an object that it owns was deleted", LossKind.Changed);
        }
    }

    /// <summary>An apply deletes objects with <c>--prune</c> and <c>--force</c>.</summary>
    /// <returns>Its changes in the namespaces of those objects.</returns>
    private List<ObjectState> AddDeletingApplies()
    {
        var groups =
            from root in incident.Roots
            where root is { Keeper: Keeper.User, Last.Name.Namespace: not null }
            from applier in root.Facts.Appliers
            group root by (root.Last.Space, applier.Manager);
        var found = new List<ObjectState>();
        foreach (var roots in groups)
        {
            var applies = timeline
                .UserChanges.Where(change => (change.Space, change.Applier?.Manager) == roots.Key)
                .ToHashSet();
            foreach (var burst in Bursts(applies.Concat(roots.Select(root => root.Start)), MistakeSearch.SameCommand))
            {
                var changes = OfDeletingApply(
                    burst.FindAll(applies.Contains),
                    [.. roots.Where(root => burst.Contains(root.Start))]
                );
                var kind = burst[0].Time <= incident.CertainUntil ? LossKind.Changed : LossKind.Concurrent;
                changes.ForEach(change =>
                    Add(change, burst[0], "by the apply that deleted the restored objects", kind)
                );
                found.AddRange(changes);
            }
        }

        return found;
    }

    private static List<ObjectState> OfDeletingApply(List<ObjectState> changes, List<Removal> removals)
    {
        // No apply deletes what it has just written.
        if (
            removals.Count == 0
            || removals.Exists(removal =>
                changes.Exists(change => change.Key == removal.Last.Key && change.Order < removal.Order)
            )
        )
        {
            return [];
        }

        // Pruning is the last step, but an apply continues after it has replaced an object.
        var isForced = removals.Exists(removal => changes.Contains(removal.Return!));
        return changes.FindAll(change => isForced || change.Order < removals[0].Order);
    }

    // Argo CD and Flux apply many applications at once, so their timing says nothing.
    private void AddAppliesElsewhere(List<ObjectState> known)
    {
        var byManager =
            from change in timeline.UserChanges
            let applier = change.Applier
            where applier is { IsKubectl: true }
            group change by applier.Manager;
        foreach (var (change, start, isCertain) in byManager.SelectMany(changes => Elsewhere([.. changes], [.. known])))
        {
            Add(
                change,
                start,
                "by an apply at the same time as the selected objects",
                isCertain ? LossKind.Changed : LossKind.Concurrent
            );
        }
    }

    private void AddDeletionsElsewhere()
    {
        var roots = timeline
            .Removals.Where(removal =>
                removal is { Cause: null, IsCompared: false, IsUninstall: false, Keeper: Keeper.User }
            )
            .ToDictionary(root => root.Start);
        foreach (
            var (change, _, isCertain) in Elsewhere([.. roots.Keys], [.. incident.Roots.Select(root => root.Start)])
        )
        {
            AddTree(roots[change], isCertain ? LossKind.Missing : LossKind.Unwanted);
        }
    }

    /// <summary>The changes that continue the known ones outside their namespaces, each with the first of its command.</summary>
    private IEnumerable<(ObjectState Change, ObjectState Start, bool IsCertain)> Elsewhere(
        List<ObjectState> changes,
        HashSet<ObjectState> known
    )
    {
        var spaces = known.Select(change => change.Space).OfType<string>().ToHashSet();
        var certain = Bursts(changes, s_nextRequest)
            .Where(burst => known.Overlaps(burst) && burst[0].Time <= incident.CertainUntil)
            .SelectMany(burst => burst)
            .ToHashSet();
        return from burst in Bursts(changes, MistakeSearch.SameCommand)
            where known.Overlaps(burst)
            from change in burst.Except(known)
            where change.Space is null || !spaces.Contains(change.Space)
            select (change, burst[0], certain.Contains(change));
    }

    private void AddTree(Removal root, LossKind kind)
    {
        // The row of a namespace stands for its contents.
        var removals =
            from removal in root.Last.Name.Type == ApiTypes.Namespaces ? [root] : root.Tree
            where removal is { Return: null, Keeper: not Keeper.Routine } && removal.Born.Order < root.Order
            where kind == LossKind.Missing || !choice.Losses.ContainsKey(removal.Last.Key)
            select removal;
        foreach (var removal in removals)
        {
            choice.Losses[removal.Last.Key] = (removal, kind);
        }
    }

    private void Add(ObjectState change, ObjectState start, string cause, LossKind kind)
    {
        var before = timeline.Before(change.Key, start.Order);
        var now = timeline.Of(change.Key)[^1];
        var isUndone = !now.IsAlive || now.Facts!.IsRestored || now.Facts.Fingerprint == before?.Facts!.Fingerprint;

        // The restore writes that earlier version, or reports that the object differs from it.
        var isChosen =
            choice.Objects.GetValueOrDefault(change.Key) is { Role: ObjectRole.Selected or ObjectRole.Related } chosen
            && chosen.State.Order < change.Order;
        if (!isUndone && !isChosen)
        {
            choice.SideEffects.TryAdd(change.Key, new(change, before, start, cause) { Kind = kind });
        }
    }
}
