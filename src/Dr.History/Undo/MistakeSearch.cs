using Dr.Errors;
using Dr.History.Browsing;
using Dr.History.Changes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.History.Undo;

/// <summary>The removals that belong to one deletion.</summary>
/// <param name="Members">Those that an undo takes back.</param>
/// <param name="Leftovers">Cluster-scoped objects of the same command. They return only if the members need them.</param>
internal sealed record Mistake(IReadOnlyList<Removal> Members, IReadOnlyList<Removal> Leftovers)
{
    /// <summary>The removal with which it began.</summary>
    public Removal First { get; } = Members.Select(member => member.Root).MinBy(root => root.Order)!;

    /// <summary>Other deletions that the user may mean just as well.</summary>
    public IReadOnlyList<Removal> Rivals { get; init; } = [];

    /// <summary>It looks like the routine of a pipeline, and to take it back would discard other changes.</summary>
    public bool IsDoubtful { get; init; }

    /// <summary>It has deleted the requested item itself, and not only some of its contents.</summary>
    public bool IsOfItem { get; init; }

    /// <summary>Only controllers usually delete its objects, so an earlier deletion may be the one that is meant.</summary>
    public bool IsWeak { get; init; }

    /// <exception cref="DrException">It cannot be determined (<see cref="ErrorCode.Usage"/>).</exception>
    public HistoryChange StartOf(ItemPath item, ObjectNames names)
    {
        if (First is { IsCompared: false, Facts.Lock: not null } && First.Last.Name.Type == ApiTypes.Namespaces)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot determine when the deletion of {item} began: the cluster encrypts Namespace objects, and this machine cannot decrypt them",
                $"find the moment with `dr-restore history {item}`, and give it with --at"
            );
        }

        if (Rivals.Count > 0 || IsDoubtful)
        {
            var lines = Rivals
                .Append(First)
                .OrderBy(removal => removal.Order)
                .Select(removal =>
                    $"{removal.Option}  deleted {names.Of(removal.Last.Name)} at {HumanText.Time(removal.Time)}"
                );
            throw new SeveralDeletionsException(
                [.. lines],
                Rivals.Count == 0 ? "the last one has only replaced an object" : null
            );
        }

        return First.ToChange(names.Of(First.Last.Name));
    }
}

/// <summary>Finds the last mistake that has removed objects of one requested item. Pure.</summary>
/// <param name="item">The number of the item.</param>
/// <param name="isWhole">Whether the rest of the command returns too, although the item does not cover it.</param>
internal sealed class MistakeSearch(Timeline timeline, int item, ObjectSelection selection, bool isWhole)
{
    private const int MaxRivals = 7;

    /// <summary>An earlier deletion of the item's contents is considered for this long.</summary>
    public static readonly TimeSpan LookBack = TimeSpan.FromDays(1);

    /// <summary>Deletions that are this close to a mistake may be part of it in the user's mind.</summary>
    public static readonly TimeSpan Recent = TimeSpan.FromMinutes(5);

    /// <summary>The longest pause between the deletions of one mistake.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    /// <summary>kubectl sends at least five requests a second. Whatever happens between two such deletions, they are of one command.</summary>
    public static readonly TimeSpan SameCommand = TimeSpan.FromSeconds(1);

    // Controllers create and delete objects for single tasks.
    private static readonly TimeSpan s_shortLife = TimeSpan.FromHours(1);

    private readonly List<Removal> _covered =
    [
        .. timeline.Removals.Where(removal => removal.Order > 0 && removal.Facts.Items.Contains(item)),
    ];

    /// <summary>The request also sets back what exists, so a wrong choice would discard changes.</summary>
    public bool Overwrites { get; init; }

    /// <returns>Null if the timeline has no deletion that can be a mistake.</returns>
    public Mistake? Find()
    {
        var ofUser = _covered.Where(removal => KeeperOf(removal) == Keeper.User).MaxBy(removal => removal.Root.Order);
        var mistake = ofUser is null ? null : Around(ofUser.Root, isWeak: false);
        var later = _covered
            .Where(removal => KeeperOf(removal) == Keeper.Controller && removal.Root.Order > (ofUser?.Root.Order ?? -1))
            .Except(mistake?.Members ?? [])
            .ToList();
        if (later.Count > 0 && (mistake is null || IsUndone(mistake.Members)))
        {
            return Around(later.MaxBy(removal => removal.Root.Order)!.Root, isWeak: true) with
            {
                IsWeak = mistake is null,
            };
        }

        if (mistake is null)
        {
            return null;
        }

        var ofLasting = later.FindLast(removal =>
            removal.Time - ofUser!.Time > Recent
            && (removal.Born.Order < ofUser.Order || removal.Time - removal.Born.Time > s_shortLife)
        );
        var rival = EarlierWhole(mistake) ?? ofLasting?.Root;
        return mistake with
        {
            Rivals = [.. EarlierRivals(mistake).Append(rival).OfType<Removal>().Distinct()],
            IsDoubtful = Overwrites && !mistake.IsOfItem && IsReplacement(mistake),
        };
    }

    /// <summary>Whether a restore has brought them back. Objects that were merely deployed again may lack their data.</summary>
    private static bool IsUndone(IEnumerable<Removal> removals) =>
        removals.Any(removal => removal.Return?.Facts!.IsRestored == true)
        && removals.All(removal =>
            removal.Return is not null || removal.Facts.Keeper != Keeper.User || removal.Born.Order > removal.Root.Order
        );

    private bool IsReplacement(Mistake mistake) =>
        mistake.Members.All(member => timeline.Replacements.Include(member.Root));

    // If a request only adds what is missing, the last deletion can be undone, and the earlier ones reported. But a replacement is
    // probably not what the user means.
    private IEnumerable<Removal> EarlierRivals(Mistake mistake)
    {
        var isReplacement = IsReplacement(mistake);
        if (mistake.IsOfItem || !(isReplacement || Overwrites))
        {
            return [];
        }

        var open = _covered
            .Where(removal => removal.Return is null && KeeperOf(removal) == Keeper.User)
            .Except(mistake.Members)
            .Select(removal => removal.Root)
            .Where(root => !root.IsOfRollback && mistake.First.Time - root.Time <= LookBack)
            .Where(root => isReplacement || !timeline.Replacements.Include(root))
            .Distinct()
            .ToList();
        var commands = open.Where((root, index) => index == 0 || root.Time - open[index - 1].Time > SameCommand);
        return commands.OrderBy(timeline.Replacements.Include).ThenByDescending(root => root.Order).Take(MaxRivals);
    }

    // A namespace was deleted and created again, and contents of the new one were deleted.
    private Removal? EarlierWhole(Mistake mistake) =>
        _covered.FindLast(removal => selection.Names(removal.Last.Name)) is { } whole
        && !mistake.Members.Contains(whole)
        && !IsUndone(whole.Tree)
            ? whole.Root
            : null;

    private Keeper KeeperOf(Removal removal) =>
        selection.Names(removal.Last.Name) ? Keeper.User
        : removal.Keeper == Keeper.Routine ? Keeper.Routine
        : removal.Root.Keeper;

    private Mistake Around(Removal anchor, bool isWeak)
    {
        var inScope = _covered.ToLookup(removal => removal.Root);
        var spaces = inScope[anchor].Select(removal => removal.Last.Space).ToHashSet();
        var roots = timeline.Removals.Where(removal => removal is { Cause: null, Order: > 0 }).ToList();
        var chain = new Chain(timeline, anchor, isWeak, inScope, spaces);
        List<Removal> run =
        [
            anchor,
            .. chain.Follow(roots.Take(roots.IndexOf(anchor)).Reverse()),
            .. chain.Follow(roots.Skip(roots.IndexOf(anchor) + 1)),
        ];
        spaces.UnionWith(run.SelectMany(root => inScope[root]).Select(removal => removal.Last.Space));
        // A user who names one object of a deleted namespace has not asked for the namespace.
        var members = run.SelectMany(root =>
                isWhole && root.Last.Name.Type != ApiTypes.Namespaces && spaces.Contains(root.Last.Space)
                    ? root.Tree
                    : inScope[root].SelectMany(removal => removal.Tree)
            )
            .Distinct()
            .OrderBy(member => member.Order)
            .ToList();
        return new(
            members,
            isWhole
                ? [.. run.Except(members).Where(root => root.Last.Space is null && root.Keeper != Keeper.Routine)]
                : []
        )
        {
            IsOfItem = members.Exists(member => selection.Names(member.Last.Name)),
        };
    }

    /// <summary>Decides which removals without a cause continue the one that was found.</summary>
    /// <param name="inScope">By root: the removals that the item covers.</param>
    private sealed class Chain(
        Timeline timeline,
        Removal anchor,
        bool isWeak,
        ILookup<Removal, Removal> inScope,
        IReadOnlySet<string?> spaces
    )
    {
        /// <param name="roots">Away from the anchor.</param>
        public IEnumerable<Removal> Follow(IEnumerable<Removal> roots)
        {
            var edge = anchor;
            foreach (var root in roots.TakeWhile(root => (root.Time - edge.Time).Duration() <= Recent))
            {
                if (Continues(root, edge))
                {
                    // Routine deletions may never end, but Helm's old records are finite, and can take seconds to delete.
                    edge = root is { Keeper: Keeper.Routine, Facts.Record: null } ? edge : root;
                    yield return root;
                }
            }
        }

        private bool Continues(Removal root, Removal edge)
        {
            if (root.IsCompared || edge.IsCompared)
            {
                return root.Order == edge.Order && inScope.Contains(root);
            }

            if (root.IsOfDeployment && !anchor.IsOfDeployment)
            {
                return false;
            }

            var (first, second) = root.Order < edge.Order ? (root, edge) : (edge, root);
            var isQuick = second.Time - first.Time <= SameCommand;
            var isLate = first.Start.IsLate || second.Start.IsLate;
            if (!inScope.Contains(root))
            {
                // What `helm uninstall` deletes follows from its mark. An object of a release in another namespace has gone with that.
                var isOfOther =
                    root.IsUninstall
                    || edge.IsUninstall
                    || (
                        root is { Last.Space: null, Facts.Release: { } release }
                        && !spaces.Contains(null)
                        && !spaces.Contains(release.Split('/')[0])
                    );
                return isQuick
                    && !isLate
                    && !isOfOther
                    && (root.Last.Space is null || spaces.Contains(root.Last.Space));
            }

            // A command may wait for one deletion to complete before it sends the next.
            return (isQuick && !isLate)
                || (
                    (
                        isQuick
                        || root.Facts.Record is not null
                        || root.Keeper == Keeper.User
                        || (isWeak && root.Keeper == Keeper.Controller)
                    )
                    && second.Time - (first.End ?? first.Start).Time <= Pause
                    && !timeline.HasUserChange(spaces, first.Order, second.Order)
                );
        }
    }
}
