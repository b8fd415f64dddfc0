using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.History.Undo;

/// <summary>The states of objects in their order, and the removals among them with their causes. Pure.</summary>
internal sealed class Timeline
{
    /// <summary>The order after all changes.</summary>
    public const int End = int.MaxValue;

    // Helm deletes the older records of a release after the one that it has marked.
    private static readonly TimeSpan s_afterwards = TimeSpan.FromSeconds(10);

    private readonly IReadOnlyList<ObjectState> _changes;
    private readonly Dictionary<string, List<ObjectState>> _byKey;
    private readonly Dictionary<ObjectNeed, string> _keys = [];
    private readonly List<ObjectState> _ofUsers = [];

    /// <param name="start">The objects that exist before the first change.</param>
    public Timeline(IReadOnlyList<ObjectState> start, IReadOnlyList<ObjectState> changes)
    {
        _changes = changes;
        foreach (var (index, change) in changes.Index())
        {
            var isSameComparison =
                index > 0
                && change.After is null
                && changes[index - 1] is { After: null } earlier
                && earlier.Time == change.Time;
            change.Order = isSameComparison ? changes[index - 1].Order : index + 1;
        }

        _byKey = start
            .Concat(changes)
            .GroupBy(state => state.Key)
            .ToDictionary(states => states.Key, states => states.ToList());
        foreach (var (key, states) in _byKey)
        {
            _keys[ObjectNeed.For(states[0].Name)] = key;
        }

        Removals = [.. _byKey.Values.SelectMany(Follow).OrderBy(removal => removal.Order)];
        FindCauses();
        FindRollbacks();
        Replacements = new(this);
    }

    public Replacements Replacements { get; }

    /// <summary>Oldest first. One of order 0 began before the timeline.</summary>
    public IReadOnlyList<Removal> Removals { get; }

    public IEnumerable<string> Keys => _byKey.Keys;

    /// <summary>The stored changes that have created or changed an object that a user keeps.</summary>
    public IEnumerable<ObjectState> UserChanges => _ofUsers.Where(change => change.Facts!.Keeper == Keeper.User);

    /// <summary>The first state of each record of Helm. After a rollback, Helm uses their names again.</summary>
    public IEnumerable<ObjectState> Records =>
        _byKey
            .Values.SelectMany(states => states)
            .Where(state => state.Facts?.Record is not null && state.Previous is null);

    public IReadOnlyList<ObjectState> Of(string key) => _byKey[key];

    /// <summary>The order of the first change after a revision.</summary>
    /// <param name="revision">Null for the point itself.</param>
    /// <param name="point">The one from which that revision is reached.</param>
    public int OrderAfter(long? revision, RecoveryPointId point) =>
        _changes.FirstOrDefault(change => change.Interval.Start.Point.Id >= point && !(change.After < revision))?.Order
        ?? End;

    public string? KeyOf(ObjectNeed need) => _keys.GetValueOrDefault(need);

    /// <summary>The object just before a change; null if it did not exist, or was one of the cluster's own.</summary>
    public ObjectState? Before(string key, int order) =>
        _byKey[key].FindLast(state => state.Order < Math.Max(order, 1)) is { Facts.Keeper: not Keeper.Cluster } state
            ? state
            : null;

    /// <summary>The same, without the marks of a removal that was in progress.</summary>
    public ObjectState? Unmarked(string key, int order)
    {
        var state = Before(key, order);
        return state?.Facts is { IsTerminating: true } or { Record.Status: "uninstalling" }
            ? _byKey[key]
                .TakeWhile(earlier => earlier != state)
                .Reverse()
                .TakeWhile(earlier => earlier.Facts is not null)
                .FirstOrDefault(earlier => earlier.IsAlive)
                ?? state
            : state;
    }

    public bool IsAliveAtEnd(string key) => _byKey[key][^1].IsAlive;

    /// <summary>Whether a user has created or changed an object of these namespaces between two changes.</summary>
    public bool HasUserChange(IReadOnlySet<string?> spaces, int after, int before) =>
        _ofUsers.Exists(change => change.Order > after && change.Order < before && spaces.Contains(change.Space));

    private List<Removal> Follow(List<ObjectState> states)
    {
        var removals = new List<Removal>();
        var born = states[0];
        if (states[0] is { Order: 0, IsAlive: false })
        {
            removals.Add(new(born, born, born) { End = born.Facts!.Record is { Status: "uninstalled" } ? born : null });
        }

        foreach (var (before, state) in states.Prepend(null).Zip(states))
        {
            born = before?.Facts is null ? state : born;
            state.Previous = before?.Facts is null ? null : before;
            if (before is { IsAlive: true, Facts.Keeper: not Keeper.Cluster } && !state.IsAlive)
            {
                removals.Add(new(born, before, state));
            }

            if (removals is [.., var open])
            {
                open.End ??= state.IsAlive || state.Facts is null or { Record.Status: "uninstalled" } ? state : null;
                open.Return ??= state.IsAlive ? state : null;
            }

            if (
                state is { IsAlive: true, After: not null, Facts.Keeper: Keeper.User }
                && state.Facts.Fingerprint != before?.Facts?.Fingerprint
            )
            {
                _ofUsers.Add(state);
            }
        }

        return removals;
    }

    private void FindCauses()
    {
        var causes = (from removal in Removals from role in RolesOf(removal) select (role, removal)).ToLookup(
            pair => pair.role,
            pair => pair.removal
        );
        var records = Records.ToLookup(state => state.Facts!.Release);
        foreach (var removal in Removals)
        {
            var facts = removal.Facts;
            string[] containers =
            [
                $"namespace {removal.Last.Name.Namespace}",
                $"type {removal.Last.Name.Type.Name}",
                $"release {facts.Release}",
            ];
            removal.Cause = facts
                .Owners.SelectMany(owner => causes[$"uid {owner}"])
                .Concat(containers.SelectMany(role => causes[role]).Where(cause => HasLasted(cause, removal)))
                .Where(cause => cause.Order <= removal.Order && cause.Root != removal)
                .MinBy(cause => cause.Order);
            removal.Cause?.Consequences.Add(removal);
            if (removal is { Cause: null, IsCompared: false, Facts.Record: null })
            {
                removal.Deployment = records[facts.Release]
                    .Where(record => Before(record.Key, removal.Order)?.Facts!.Record is { IsDeploying: true })
                    .LastOrDefault(record => record.Order < removal.Order);
            }
        }
    }

    private void FindRollbacks()
    {
        foreach (
            var started in _changes.Where(state =>
                state is { Facts: { IsStopped: false, IsRestored: true }, Previous.Facts.IsStopped: true }
            )
        )
        {
            var during = Removals.Where(removal =>
                !removal.IsCompared
                && removal.Order > started.Previous!.Order
                && removal.Order < started.Order
                && (removal.Facts.Release?.Split('/')[0] ?? removal.Last.Space) == started.Space
            );
            foreach (var removal in during)
            {
                removal.IsOfRollback = true;
            }
        }
    }

    private static IEnumerable<string> RolesOf(Removal removal) =>
        [
            $"uid {removal.Facts.Uid}",
            .. removal.Last.Name.Type == ApiTypes.Namespaces ? [$"namespace {removal.Last.Name.Name}"]
            : removal.Last.Name.Type.Name == CustomTypes.Definitions ? [$"type {removal.Last.Name.Name}"]
            : removal.IsUninstall ? [$"release {removal.Start.Facts!.Release}"]
            : Array.Empty<string>(),
        ];

    // The name of a namespace, a type or a release may be used again.
    private static bool HasLasted(Removal cause, Removal removal) =>
        cause.End is not { } end
        || removal.Order <= end.Order
        || (
            removal.Born.Order < end.Order
            && removal.Time - end.Time <= s_afterwards
            && !(cause.Return?.Order < removal.Order)
        );
}
