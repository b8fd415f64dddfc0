using Dr.Application.Configuration;
using Dr.Application.Continuous;
using Dr.Catalogs;
using Dr.Errors;
using Dr.History.Browsing;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Segments;

namespace Dr.History.Changes;

/// <summary>Chooses the state for a restore that names no point and no time: the newest that has the items, or the one before their deletion.</summary>
/// <param name="note">Takes lines for the user.</param>
public sealed class StateChoice(
    ConfiguredPoints points,
    MomentChoice moments,
    ContinuousOptions continuous,
    TimeProvider clock,
    Action<string> note
)
{
    private const string Unstored = "the changes between that time and the deletion are not stored";
    private const string Outdated = "the stored changes do not reach the present, so there may be a later deletion";

    // A replica of an idle primary is confirmed by a heartbeat, or else after slave_net_timeout, whose default is a minute.
    private static readonly TimeSpan s_replicaTimeout = TimeSpan.FromSeconds(65);

    private readonly Dictionary<string, bool> _isCurrent = [];

    /// <summary>Waits until the store has every change up to now, because a deletion is usually only seconds old.</summary>
    /// <param name="source">A source whose changes may be followed.</param>
    public async Task CatchUpAsync(string source, CancellationToken cancellationToken)
    {
        var now = clock.GetUtcNow();
        var timeout = continuous.CatchUpTimeout;
        var chain = (await points.Segments.OutlineAsync(source, cancellationToken)).LastOrDefault();
        var last = chain is null
            ? null
            : await points.Segments.FirstIntactAsync(chain, chain.Numbers.Reverse(), cancellationToken);
        if (points.Life is not null || last is not { Gap: null } || now - last.WrittenAt > timeout)
        {
            return;
        }

        note($"waiting until the newest changes of {source} are stored");
        // The clock of the service's machine may differ. Its second confirmation from now began after now in any case.
        var confirmed = 0;
        var present = now;
        var poll = new Poll(
            clock,
            last.Replica is null ? timeout : timeout + s_replicaTimeout,
            TimeSpan.FromMilliseconds(250)
        );
        while (last.Gap is null && !poll.IsOver && !_isCurrent.ContainsKey(source))
        {
            if (await points.Segments.FirstIntactAsync(chain!, [last.Number + 1], cancellationToken) is not { } next)
            {
                await poll.PauseAsync(cancellationToken);
                continue;
            }

            confirmed += next.ReadUntil > last.ReadUntil ? 1 : 0;
            last = next;
            present = confirmed == 2 && last.ReadUntil < present ? last.ReadUntil : present;
            if (confirmed > 0 && last.Until >= present)
            {
                _isCurrent[source] = true;
            }
            else if (last.Replica?.Problem is { } problem)
            {
                note($"{source} may lack the newest changes, because {problem}");
                return;
            }
        }
    }

    /// <summary>Whether <see cref="CatchUpAsync"/> has seen the changes of a source reach the present.</summary>
    public bool IsCurrent(string source) => _isCurrent.ContainsKey(source);

    /// <summary>How far back deletions are searched.</summary>
    public DateTimeOffset Since => clock.GetUtcNow() - continuous.Keep;

    /// <param name="known">The items whose deletion was searched already; null for each that has none.</param>
    /// <param name="needed">The parts that the restore reads.</param>
    /// <exception cref="DrException">An item is unknown, or its deletion cannot be determined.</exception>
    public async Task<RestoreSource.FromPoint> ChooseAsync(
        StoredHistory history,
        IReadOnlyList<ItemPath> items,
        IReadOnlyDictionary<ItemPath, HistoryChange?> known,
        bool beforeDeletion,
        IReadOnlyList<string> needed,
        CancellationToken cancellationToken
    )
    {
        var search = new DeletionSearch(history, Since);
        var deletions = await FindAllAsync(history, search, items, known, beforeDeletion, cancellationToken);
        if (deletions.MinBy(change => change.Time) is not { } deletion)
        {
            var newest = await NewestAsync(PointSelector.Latest, needed, cancellationToken);
            // A claim that was created again has captures from after its deletion. A point that is named does not get those.
            if (beforeDeletion && needed.Contains(RestoreParts.Volumes))
            {
                var named = await NewestAsync($"{newest.Point.Id}", needed, cancellationToken);
                newest = named with { Request = named.Request with { Choice = newest.Request.Choice } };
            }

            return beforeDeletion ? WithShortfall(newest, needed, Unstored) : newest;
        }

        foreach (var each in known.Values.OfType<HistoryChange>().Prepend(deletion).DistinctBy(each => each.Name))
        {
            note(
                $"{each.Part}:{each.Name} was deleted{(each.IsOfRows ? " from" : "")} {(each.IsCompared ? "before" : "at")} {RestoreMoment.Text(each.Time)}; using the last state before that"
            );
        }

        search.Notes.ForEach(note);
        if (deletion.IsCompared)
        {
            return WithShortfall(
                await NewestAsync($"{deletion.Interval.Start.Point.Id}", needed, cancellationToken),
                needed,
                beforeDeletion ? Unstored : null
            );
        }

        var before = await BeforeAsync(deletion, needed, cancellationToken);
        if (!beforeDeletion || items.All(item => _isCurrent.ContainsKey(history.SourceOf(item.Part))))
        {
            return before;
        }

        note(Outdated);
        return before with
        {
            Request = before.Request with
            {
                Moments = before.Request.Moments.ToDictionary(
                    part => part.Key,
                    part => part.Value with { Shortfall = part.Value.Shortfall ?? Outdated }
                ),
            },
        };
    }

    private DrException NothingDeleted(ItemPath item, StoredHistory history) =>
        new(
            ErrorCode.Usage,
            $"nothing of {item} was deleted {history.Searched(item.Part, Since)}",
            $"`dr-restore history {item}` shows its changes; to undo one, use --at and --overwrite"
        );

    private async Task<RestoreSource.FromPoint> BeforeAsync(
        HistoryChange deletion,
        IReadOnlyList<string> needed,
        CancellationToken cancellationToken
    )
    {
        var start = deletion.Interval.Start.Point;
        var moment = new RestoreMoment(deletion.Time.AddMicroseconds(-1), deletion.After)
        {
            Source = deletion.Interval.Part,
        };
        try
        {
            // A point that was still being taken at the deletion may lack the files.
            return await moments.ChooseAsync(PointSelector.Latest, moment, needed, cancellationToken);
        }
        catch (DrException exception) when (exception.Code == ErrorCode.NoSuchPoint && start.CompletedAt > moment.Time)
        {
            return await moments.ChooseAsync(
                $"{start.Id}",
                moment with
                {
                    Time = start.CompletedAt,
                },
                needed,
                cancellationToken
            );
        }
    }

    private static RestoreSource.FromPoint WithShortfall(
        RestoreSource.FromPoint source,
        IReadOnlyList<string> needed,
        string? shortfall
    ) =>
        source with
        {
            Request = source.Request with
            {
                Moments = needed.ToDictionary(part => part, part => MomentOf(source, part, shortfall)),
            },
        };

    private static SourceMoment MomentOf(RestoreSource.FromPoint source, string part, string? shortfall)
    {
        var ofPoint = SourceMoment.ForPoint(part, source.Point);
        var chosen = source.Request.Moments.GetValueOrDefault(part);
        shortfall ??= source.Replays.ContainsKey(part) ? null : ofPoint.Shortfall;
        if (chosen?.ExactItems is null)
        {
            return new((chosen ?? ofPoint).Reached, shortfall);
        }

        // Captures have their own reasons, such as a newer one that cannot be read.
        return shortfall is null ? chosen : chosen with { Shortfall = shortfall, ExactItems = new HashSet<string>() };
    }

    private async Task<RestoreSource.FromPoint> NewestAsync(
        string point,
        IReadOnlyList<string> needed,
        CancellationToken cancellationToken
    )
    {
        if ((await points.Segments.OutlineAsync(null, cancellationToken)).Count == 0)
        {
            var chosen = await points.OpenForRestoreAsync(point, needed, cancellationToken);
            var source = new RestoreSource.FromPoint(chosen.Point, points.Opening())
            {
                Request = new() { Choice = chosen.Note },
            };
            return await moments.Captures.AddAsync(source, point, null, needed, cancellationToken);
        }

        return await moments.ChooseAsync(point, new RestoreMoment(), needed, cancellationToken);
    }

    private async Task<List<HistoryChange>> FindAllAsync(
        StoredHistory history,
        DeletionSearch search,
        IReadOnlyList<ItemPath> items,
        IReadOnlyDictionary<ItemPath, HistoryChange?> known,
        bool beforeDeletion,
        CancellationToken cancellationToken
    )
    {
        var deletions = new List<HistoryChange>();
        foreach (var item in items)
        {
            var isCurrent = IsCurrent(history.SourceOf(item.Part));
            var found = known.TryGetValue(item, out var searched)
                ? searched
                : await search.FindAsync(item, beforeDeletion, isCurrent, cancellationToken);
            if (found is not null)
            {
                deletions.Add(found);
            }
            else if (beforeDeletion && isCurrent && item.Part == RestoreParts.Objects)
            {
                throw NothingDeleted(item, history);
            }
        }

        deletions.AddRange(TableDeletions.Choose(search.OfTables) is { } ofTables ? [ofTables] : []);
        return
            beforeDeletion
            && deletions.Count == 0
            && items.FirstOrDefault(item => IsCurrent(history.SourceOf(item.Part))) is { } untouched
            ? throw NothingDeleted(untouched, history)
            : deletions;
    }
}
