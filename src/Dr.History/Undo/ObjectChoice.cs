using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.History.Undo;

/// <summary>One object of a resolved request.</summary>
/// <param name="Order">The objects that it refers to are taken as they were before this change.</param>
internal sealed record Chosen(ObjectState State, ObjectRole Role, int Order)
{
    /// <inheritdoc cref="ResolvedObject.NeededBy"/>
    public List<string> NeededBy { get; } = [];
}

/// <summary>Collects the version of each object that a request restores, and the deletions that it leaves. Pure.</summary>
/// <param name="isCopy">A copy has only the selected objects, and undoes nothing.</param>
internal sealed class ObjectChoice(Timeline timeline, bool isCopy = false)
{
    /// <summary>By key. An object comes after those that need it.</summary>
    public OrderedDictionary<string, Chosen> Objects { get; } = [];

    /// <summary>The removals that are taken back.</summary>
    public List<Removal> Undone { get; } = [];

    /// <inheritdoc cref="Mistake.Leftovers"/>
    public List<Removal> Leftovers { get; } = [];

    /// <summary>By key: the last deletion of an object in the scope. Some of these are among <see cref="Objects"/>.</summary>
    public Dictionary<string, (Removal Removal, LossKind Kind)> Losses { get; } = [];

    /// <summary>By key: the objects that the mistake has created or changed, and that stay so.</summary>
    public Dictionary<string, SideEffect> SideEffects { get; } = [];

    /// <summary>Adds each object of a mistake as it was before its own removal began, or before the removal that has caused it.</summary>
    /// <param name="withSurvivors">Whether the other objects of the item are added too, as they were when the mistake began.</param>
    public void AddMistake(int item, Mistake mistake, bool withSurvivors)
    {
        var first = mistake.First;
        if (first is { IsCompared: true, Start.Facts: not null })
        {
            // The later of the two points was taken during the deletion, and has newer versions of what was left.
            foreach (
                var key in timeline.Keys.Except(
                    mistake.Members.Where(member => member.Cause is null).Select(member => member.Last.Key)
                )
            )
            {
                if (
                    timeline.Before(key, first.Order + 1) is { } left
                    && left.Facts!.Items.Contains(item)
                    && left.Space == first.Last.Name.Name
                )
                {
                    Add(left, item, first.Order);
                }
            }
        }

        foreach (var member in mistake.Members)
        {
            // An object that was created while its cause was in progress, such as a hook's Job, is part of the deletion itself.
            if (timeline.Unmarked(member.Last.Key, member.Root.Order) is { } state)
            {
                Add(state, item, first.Order);
            }
        }

        Undone.AddRange(mistake.Members);
        Leftovers.AddRange(mistake.Leftovers);
        AddOrphans(item, mistake.Members, first.Order);
        if (withSurvivors)
        {
            AddCovered(item, first.Order, state => state.IsAlive);
        }

        AddLosses(item, first.Order, null, [.. mistake.Members, .. mistake.Leftovers]);
    }

    /// <summary>Adds the objects of an item as they were before a change, and what went with those that were deleted later.</summary>
    /// <param name="time">Of that state if the user has named it; otherwise null.</param>
    public void AddState(int item, int order, DateTimeOffset? time)
    {
        AddCovered(item, order, _ => true);
        var later = timeline
            .Removals.Where(removal =>
                removal.Facts.Items.Contains(item) && removal.Born.Order < order && !(removal.End?.Order < order)
            )
            .SelectMany(removal => removal.Tree)
            .Distinct()
            .ToList();
        foreach (var removal in later)
        {
            if (removal.Born.Order < order && timeline.Unmarked(removal.Last.Key, order) is { } state)
            {
                Add(state, item, order);
            }
        }

        Undone.AddRange(later);
        AddOrphans(item, later, order);
        AddLosses(item, order, time, later);
    }

    /// <returns>The entry of the object, which keeps its version if it had one.</returns>
    public Chosen Add(ObjectState state, ObjectRole role, int order)
    {
        var known = Objects.GetValueOrDefault(state.Key);
        return Objects[state.Key] =
            known is null ? new(state, role, order)
            : role < known.Role ? known with { Role = role }
            : known;
    }

    // The volume of a claim is decided together with the claim.
    private void Add(ObjectState state, int item, int order)
    {
        if (state.Facts!.Items.Contains(item) || (!isCopy && state.Name.Type != ApiTypes.Volumes))
        {
            Add(state, state.Facts.Items.Count > 0 ? ObjectRole.Selected : ObjectRole.Related, order);
        }
    }

    private void AddCovered(int item, int order, Func<ObjectState, bool> isWanted)
    {
        foreach (var key in timeline.Keys)
        {
            if (timeline.Before(key, order) is { } state && state.Facts!.Items.Contains(item) && isWanted(state))
            {
                Add(timeline.Unmarked(key, order)!, item, order);
            }
        }
    }

    // With --cascade=orphan, the garbage collector removes their owner references instead of them.
    private void AddOrphans(int item, IEnumerable<Removal> removals, int order)
    {
        var owners = removals
            .Where(removal => removal.Facts.Uid is not null)
            .DistinctBy(removal => removal.Facts.Uid)
            .ToDictionary(removal => removal.Facts.Uid!, removal => removal.Root.Order);
        foreach (var key in timeline.Keys.Where(timeline.IsAliveAtEnd))
        {
            if (
                timeline.Of(key).SelectMany(state => state.Facts?.Owners ?? []).FirstOrDefault(owners.ContainsKey)
                    is { } owner
                && timeline.Before(key, owners[owner]) is { IsAlive: true } state
                && state.Facts!.Owners.Contains(owner)
            )
            {
                Add(state, item, order);
            }
        }
    }

    /// <param name="related">The removals that are undone, or that belong to those.</param>
    private void AddLosses(int item, int order, DateTimeOffset? time, IReadOnlyList<Removal> related)
    {
        // A definition returns for one namespace, but has taken its objects from all.
        var outside = related
            .Concat(
                related
                    .Select(removal => removal.Root)
                    .Distinct()
                    .Where(root => root.Last.Space is null)
                    .SelectMany(root => root.Tree)
            )
            .ToHashSet();
        foreach (
            var removal in timeline.Removals.Where(removal =>
                !isCopy && removal.Order > 0 && (removal.Facts.Items.Contains(item) || outside.Contains(removal))
            )
        )
        {
            var isWanted = removal.Root.Order >= order || Leftovers.Contains(removal) || IsOpen(removal, time);
            var isPassing =
                removal.Born.Order > removal.Root.Order
                || (removal.Last.Name.Type.Kind == "Pod" && (!isWanted || removal.Born.Order > order));
            if (removal.Keeper != Keeper.Routine && removal.Root.Keeper != Keeper.Routine && !isPassing)
            {
                AddLoss(removal, isWanted);
            }
        }
    }

    /// <summary>Whether a deletion before the restored state may be a mistake too.</summary>
    private bool IsOpen(Removal removal, DateTimeOffset? time)
    {
        var root = removal.Root;
        // An earlier undo has left out finished pods and the like on purpose.
        var isLeftOut = removal.Keeper != Keeper.User && root.Return?.Facts!.IsRestored == true;
        // A user who names a state has chosen to leave the deletions before it, unless they are of the same incident.
        return root is { Keeper: Keeper.User, IsOfRollback: false }
            && !isLeftOut
            && !timeline.Replacements.Include(root)
            && (time is null || (!root.IsCompared && time - root.Time <= MistakeSearch.Recent));
    }

    private void AddLoss(Removal removal, bool isWanted)
    {
        var key = removal.Last.Key;
        if (removal.Return is null)
        {
            Losses[key] = (removal, isWanted ? LossKind.Missing : LossKind.Unwanted);
        }
        else if (
            isWanted
            && removal.Last.Name.Type == ApiTypes.Claims
            && !removal.Return.Facts!.IsRestored
            && timeline.IsAliveAtEnd(key)
            && !(Objects.GetValueOrDefault(key)?.State.Order <= removal.Last.Order)
        )
        {
            // It exists again, but perhaps with an empty volume. The plan compares the two.
            Objects[key] = new(
                removal.Last,
                removal.Facts.Items.Count > 0 ? ObjectRole.Selected : ObjectRole.Related,
                removal.Order
            );
        }
    }
}
