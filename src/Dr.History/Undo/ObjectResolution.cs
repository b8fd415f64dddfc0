using Dr.Errors;
using Dr.History.Browsing;
using Dr.History.Changes;
using Dr.History.Decoding;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.History.Undo;

/// <summary>Resolves the objects of a request of <c>restore</c> against etcd's snapshots and changes, once and before planning.</summary>
public sealed class ObjectResolution : IDisposable
{
    private readonly StoredHistory _history;
    private readonly PointSandbox _sandbox;
    private readonly TargetedRequest _request;
    private readonly Action<string> _note;
    private readonly List<ItemPath> _items;
    private readonly List<ObjectSelection> _selections;
    private readonly ObjectNames _names;
    private readonly TimelineReader _reader;
    private readonly StateDecoder _decoder;
    private readonly UnreadHistory _unread;
    private readonly Incidents _incidents;
    private Timeline? _timeline;
    private Mistake?[] _mistakes;
    private bool _isCurrent;

    private ObjectResolution(StoredHistory history, PointSandbox sandbox, TargetedRequest request, Action<string> note)
    {
        (_history, _sandbox, _request, _note) = (history, sandbox, request, note);
        _items = [.. request.Items.Where(item => item.Part == RestoreParts.Objects).Distinct()];
        _selections = _items.ConvertAll(item => new ObjectSelection([], [item.Name]));
        _mistakes = new Mistake?[_items.Count];
        _names = new(history.Types);
        _unread = new(history);
        _incidents = new(request, _selections);
        _reader = new(_selections, history.Types, history.Scratch) { SpaceOfImages = request.Rollback?.Namespace };
        _decoder = new(_reader, sandbox, _selections);
    }

    private bool HasPrograms => _sandbox.FindMissingProgram(RestoreParts.Objects) is null;

    /// <summary>Whether etcd has the objects below another prefix than the one at which a sandbox reads them.</summary>
    public bool HasOtherPrefix => _reader is { Intervals.Count: > 0, IsDecodable: false };

    /// <summary>Whether a mistake that was found has deleted a requested item itself.</summary>
    public bool HasDeletedItem => _mistakes.Any(mistake => mistake?.IsOfItem == true);

    private bool IsCopy => _request.Options.As is not null;

    /// <summary>The sandbox starts in the background, while the store is read.</summary>
    /// <param name="note">Takes lines for the user.</param>
    /// <returns>Null if no objects are requested, or if no point has etcd.</returns>
    public static ObjectResolution? Begin(
        StoredHistory history,
        PointSandbox sandbox,
        TargetedRequest request,
        Action<string> note
    )
    {
        if (request.Options.Target is null || history.PointsWith(RestoreParts.Etcd) is not [_, ..] points)
        {
            return null;
        }

        var resolution = new ObjectResolution(history, sandbox, request, note);
        if (resolution.HasPrograms && !points.Any(EncryptionFile.IsIn))
        {
            sandbox.Servers.Prepare();
        }

        return resolution;
    }

    /// <summary>Searches the history for the mistake of each item, back to a time.</summary>
    /// <param name="isCurrent">Whether the stored changes reach the present. If not, the deletion may be later than they are.</param>
    /// <returns>By item: the change with which its mistake began, or null.</returns>
    /// <exception cref="DrException">An item is unknown, or several deletions can be meant (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task<Dictionary<ItemPath, HistoryChange?>> FindDeletionsAsync(
        bool isCurrent,
        DateTimeOffset since,
        CancellationToken cancellationToken
    )
    {
        _isCurrent = isCurrent;
        var outcomes = new List<ItemOutcome>();
        try
        {
            await foreach (var interval in _history.IntervalsAsync(RestoreParts.Etcd, since, cancellationToken))
            {
                await PrependAsync(interval, cancellationToken);
                outcomes = Evaluate();
                if (outcomes.TrueForAll(outcome => outcome.IsFinal(_reader.Intervals)))
                {
                    break;
                }
            }
        }
        catch (IntegrityException exception)
            when (outcomes.Count > 0 && outcomes.TrueForAll(outcome => outcome.IsUsable))
        {
            _unread.Add("earlier", exception);
        }

        await WidenAsync(
            outcomes.SelectMany(outcome => outcome.Mistake?.Members ?? []),
            _incidents.Of(outcomes.ConvertAll(outcome => outcome.Mistake)),
            cancellationToken
        );
        outcomes = Evaluate();
        _mistakes = [.. outcomes.Select(outcome => outcome.Mistake)];
        var found = new Dictionary<ItemPath, HistoryChange?>();
        foreach (var (item, outcome) in _items.Zip(outcomes))
        {
            found[item] = outcome switch
            {
                { Mistake: { } mistake } => mistake.StartOf(item, _names),
                { Exists: true } => null,
                _ => throw await _history.UnknownAsync(item, since, cancellationToken),
            };
        }

        return found;

        List<ItemOutcome> Evaluate() =>
            [
                .. _selections.Select(
                    (selection, item) =>
                        ItemOutcome.Of(_timeline!, item, selection, _request, isCurrent ? null : _reader.Intervals[^1])
                ),
            ];
    }

    /// <param name="source">The state that the user has named, or that was chosen for the deletions that were found.</param>
    /// <returns>Null if etcd's data cannot be used here, so that the export has to do.</returns>
    public async Task<ResolvedObjects?> ResolveAsync(
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        if (!HasPrograms || !source.Holds.Contains(RestoreParts.Etcd) || !source.Holds.Contains(RestoreParts.Objects))
        {
            return null;
        }

        var isNamed = _request.State.IsNamed;
        var end = source.Replays.GetValueOrDefault(RestoreParts.Etcd)?.End;
        if (isNamed)
        {
            var reader = new NamedStateReader(_history, _reader, _unread, PrependAsync)
            {
                ReadsEarlier = ApplicationHistory.HasEarlierFiles(_request.Rollback, source),
            };
            await reader.ReadAsync(source, IsCopy, cancellationToken);
            var order = _timeline!.OrderAfter(end, source.Point.Id);
            await WidenAsync(
                _timeline.Removals.Where(removal => removal.Order >= order && removal.Facts.Items.Count > 0),
                _incidents.Since(_timeline, source),
                cancellationToken
            );
        }

        if (!_reader.IsDecodable || await StartAsync(cancellationToken) is not { } decoder)
        {
            return null;
        }

        var timeline = _timeline!;
        var choice = Choose(timeline, source, end);
        var incidents = isNamed ? _incidents.Since(timeline, source) : _incidents.Of(_mistakes);
        await Incidents.AccountAsync(incidents, timeline, choice, _decoder, cancellationToken);
        var application = _request.Rollback is { } rollback
            ? new ApplicationHistory(timeline, rollback.Namespace, timeline.OrderAfter(end, source.Point.Id))
            : null;
        application?.Restrict(choice);
        var dependencies = new Dependencies(timeline, choice, _decoder, _isCurrent, IsCopy)
        {
            IsElsewhere = _request.Rollback is null && _request.IsElsewhere(source.Point),
        };
        await dependencies.AddAsync(cancellationToken);
        return new ResolvedList(choice, _decoder, _names, IsCopy).Create() with
        {
            ImageChanges = application is null
                ? null
                : await application.FindImageChangesAsync(_decoder, cancellationToken),
            Images = application is null ? null : ImageRun.Merge(_reader.Images),
            Findings =
            [
                .. ObjectSandbox.Older(decoder.Client, ObjectsFacts.Of(source.Point.Manifest)),
                .. IsCopy ? [] : _unread.Report(_reader.Intervals[0].Start.Point),
            ],
        };
    }

    /// <summary>Whether an object that a user has deleted since a time, in a mistake that was found, is still missing.</summary>
    public bool HasOpenDeletion(DateTimeOffset since) =>
        _mistakes
            .SelectMany(mistake => mistake?.Members ?? [])
            .Any(removal =>
                removal is { Return: null, Keeper: Keeper.User, IsOfRollback: false }
                && removal.Time >= since
                && !_timeline!.Replacements.Include(removal)
            );

    public void Dispose() => _reader.Dispose();

    private ObjectChoice Choose(Timeline timeline, RestoreSource.FromPoint source, long? end)
    {
        var isNamed = _request.State.IsNamed;
        var choice = new ObjectChoice(timeline, IsCopy);
        foreach (var (item, mistake) in _mistakes.Index().OrderBy(pair => pair.Item is null))
        {
            if (mistake is not null)
            {
                choice.AddMistake(item, mistake, withSurvivors: !_isCurrent || _request.Options.Overwrite || IsCopy);
            }
            else
            {
                choice.AddState(
                    item,
                    isNamed ? timeline.OrderAfter(end, source.Point.Id) : Timeline.End,
                    isNamed ? source.At ?? source.Point.StartedAt : null
                );
            }
        }

        return choice;
    }

    // Reading all namespaces takes longer, so it is done only for removals and Helm releases that may have reached them.
    private async Task WidenAsync(
        IEnumerable<Removal> removals,
        List<Incident> incidents,
        CancellationToken cancellationToken
    )
    {
        var hasReleases = _request.Rollback is not null && _reader.States.Any(ApplicationHistory.IsHelmRecord);
        var isWide =
            hasReleases
            || (!IsCopy && removals.Any(removal => removal.Root.MaySpread))
            || incidents.Exists(incident => incident.MaySpread(_timeline!));
        var times = incidents.SelectMany(incident => incident.Times);
        foreach (var interval in isWide ? _reader.Widen() : _reader.WidenAround(times))
        {
            await PrependAsync(interval, cancellationToken);
        }
    }

    private async Task PrependAsync(HistoryInterval interval, CancellationToken cancellationToken)
    {
        await _reader.PrependAsync(interval, cancellationToken);
        _timeline = _reader.ToTimeline();
        if (
            HasPrograms
            && _reader.IsDecodable
            && _reader.States.Any(state => state.Facts?.Lock is not null)
            && await StartAsync(cancellationToken) is not null
            && await _decoder.UnlockRemovalsAsync(_timeline, cancellationToken)
        )
        {
            _timeline = _reader.ToTimeline();
        }
    }

    /// <returns>Null if the sandbox does not start. The restore reports that when it tries to read the Secrets.</returns>
    private async Task<ObjectDecoder?> StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _decoder.StartAsync(cancellationToken);
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Damaged)
        {
            _note($"cannot read etcd's data: {exception.Message}");
            return null;
        }
    }
}
