namespace Dr.History.Undo;

/// <summary>The deletions and applies that one requested item takes back. The report accounts for the rest of their commands. Pure.</summary>
/// <param name="Roots">Removals without a cause.</param>
internal sealed record Incident(IReadOnlyList<Removal> Roots)
{
    /// <summary>The changes of <c>kubectl apply</c> that are overwritten.</summary>
    public IReadOnlyList<ObjectState> Applies { get; init; } = [];

    /// <summary>The first states of the records of the Helm revisions since a named state.</summary>
    public IReadOnlyList<ObjectState> Revisions { get; init; } = [];

    /// <summary>A later command may be ordinary work.</summary>
    public DateTimeOffset CertainUntil { get; init; } = DateTimeOffset.MaxValue;

    public IEnumerable<DateTimeOffset> Times =>
        Roots.Select(root => root.Time).Concat(Applies.Concat(Revisions).Select(change => change.Time));

    /// <summary>Whether its commands may have deleted a definition or an owner, and with it objects of any namespace.</summary>
    public bool MaySpread(Timeline timeline) =>
        timeline.Removals.Any(removal =>
            removal is { MaySpread: true, Last.Space: null }
            && Times.Any(time => (time - removal.Time).Duration() <= MistakeSearch.Pause)
        );

    public static Incident Of(Mistake mistake) => new(RootsOf(mistake.Members.Concat(mistake.Leftovers)));

    /// <summary>What has happened to an item since a state that the user has named.</summary>
    /// <param name="overwrites">If false, only its deletions are taken back.</param>
    public static Incident Since(Timeline timeline, int item, int order, DateTimeOffset time, bool overwrites)
    {
        var removals = timeline.Removals.Where(removal =>
            removal.Order >= order && removal.Born.Order < order && removal.Facts.Items.Contains(item)
        );
        var incident = new Incident(RootsOf(removals)) { CertainUntil = time + MistakeSearch.Recent };
        if (!overwrites)
        {
            return incident;
        }

        return incident with
        {
            Applies = [.. timeline.UserChanges.Where(change => IsLater(change) && change.Applier?.IsKubectl == true)],
            Revisions = [.. timeline.Records.Where(record => IsLater(record) && timeline.IsAliveAtEnd(record.Key))],
        };

        bool IsLater(ObjectState change) => change.Order >= order && change.Facts!.Items.Contains(item);
    }

    private static List<Removal> RootsOf(IEnumerable<Removal> removals) =>
        [
            .. removals
                .Select(removal => removal.Root)
                .Distinct()
                .Where(root => root is { IsCompared: false, Keeper: not Keeper.Routine }),
        ];
}
