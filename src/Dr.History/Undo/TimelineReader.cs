using Dr.History.Changes;
using Dr.History.Decoding;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Etcd.Browsing;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.History.Undo;

/// <summary>
/// Reads the states of objects from etcd's snapshots and changes, back in time. It keeps the namespaces of the requested items,
/// the objects of their Helm releases, cluster-scoped objects, and the roles that may grant rights to their accounts.
/// The values go to a temporary file.
/// </summary>
internal sealed class TimelineReader(
    IReadOnlyList<ObjectSelection> items,
    IReadOnlyList<ResourceType> types,
    string scratch
) : IDisposable
{
    private readonly ObjectKeys _keys = new(types);
    private readonly ValueSpool _values = new(scratch);
    private readonly SkippedChanges _skipped = new();
    private HashSet<string>? _spaces = items.All(item => item.Namespaces is not null)
        ? [.. items.SelectMany(item => item.Namespaces!)]
        : null;
    private readonly List<ObjectState> _changes = [];
    private List<ObjectState> _start = [];

    // Several clusters may share one etcd, each with its own --etcd-prefix.
    private string _prefix = StoredObjects.Prefix;
    private string? _found;

    /// <summary>Those that were read, oldest first.</summary>
    public List<HistoryInterval> Intervals { get; } = [];

    /// <summary>Whether the objects are those of the points' cluster, and below the prefix at which a sandbox reads them.</summary>
    public bool IsDecodable => _found == StoredObjects.Prefix;

    /// <summary>The namespace whose pods are read for <see cref="Images"/>; null for none.</summary>
    public string? SpaceOfImages { get; init; }

    public List<ImageRun> Images { get; } = [];

    public IEnumerable<ObjectState> States => _start.Concat(_changes);

    public Timeline ToTimeline() => new(_start, _changes);

    public byte[] ValueOf(ObjectState state) => _values.Read(state.Value.Place);

    /// <param name="interval">Ends where the oldest one that was read begins.</param>
    public async Task PrependAsync(HistoryInterval interval, CancellationToken cancellationToken)
    {
        var start = await ReadPointAsync(interval, interval.Start, cancellationToken);
        if (_found is not null && _found != _prefix && Intervals.Count == 0)
        {
            _prefix = _found;
            start = await ReadPointAsync(interval, interval.Start, cancellationToken);
        }

        var current = start.ToDictionary(state => state.Key);
        var changes = new List<ObjectState>();
        if (interval.Replay is { } replay)
        {
            await foreach (var change in KeyHistory.ReadChangesAsync(replay, cancellationToken))
            {
                NoteIfOutside(change);
                NoteImages(change.Key, change.Value.Span, change.Time);
                if (current.ContainsKey(change.Key) || IsWanted(change.Key, change.Value.Span))
                {
                    changes.AddRange(Apply(current, change, interval) is { } state ? [state] : []);
                }
            }

            var late = replay.ReadLate.ToList();
            changes.ForEach(state =>
                state.IsLate = late.Exists(range => state.After >= range.From && state.After < range.To)
            );
        }

        if (interval.End is { } end)
        {
            var later =
                Intervals is [var next, ..] && next.Start.Point.Id == end.Point.Id
                    ? _start
                    : await ReadPointAsync(interval, end, cancellationToken);
            changes.AddRange(Compare(current, later, interval));
        }

        _start = start;
        _changes.InsertRange(0, changes);
        Intervals.Insert(0, interval);
    }

    /// <summary>Starts over, with all namespaces.</summary>
    /// <returns>The intervals to read again, newest first; none if it has all namespaces already.</returns>
    public List<HistoryInterval> Widen()
    {
        if (_spaces is null)
        {
            return [];
        }

        _spaces = null;
        return Restart();
    }

    /// <summary>Starts over, with the further namespaces that the commands at these times may have reached.</summary>
    /// <returns>The intervals to read again, newest first; none if there are no such namespaces.</returns>
    public List<HistoryInterval> WidenAround(IEnumerable<DateTimeOffset> times)
    {
        var reached = _skipped.SpacesAround(times);
        if (_spaces is null || _spaces.IsSupersetOf(reached))
        {
            return [];
        }

        _spaces.UnionWith(reached);
        return Restart();
    }

    public void Clear()
    {
        _start = [];
        _changes.Clear();
        Intervals.Clear();
    }

    public void Dispose() => _values.Dispose();

    private static IEnumerable<ObjectState> Compare(
        Dictionary<string, ObjectState> earlier,
        List<ObjectState> later,
        HistoryInterval interval
    )
    {
        var time = interval.End!.Point.StartedAt;
        var present = later.ToDictionary(state => state.Key);
        return
        [
            .. from state in earlier.Values
            where !present.TryGetValue(state.Key, out var next) || next.Facts!.Uid != state.Facts!.Uid
            select new ObjectState(state.Name, state.Key, null, time) { Interval = interval },
            // All of them, because a status or the field managers may have changed.
            .. later.Select(state => new ObjectState(state.Name, state.Key, state.Facts, time)
            {
                Interval = interval,
                Value = state.Value,
            }),
        ];
    }

    private List<HistoryInterval> Restart()
    {
        List<HistoryInterval> intervals = [.. Enumerable.Reverse(Intervals)];
        Clear();
        return intervals;
    }

    private void NoteIfOutside(KeyChange change)
    {
        var path = change.Key.StartsWith(_prefix, StringComparison.Ordinal)
            ? change.Key[_prefix.Length..].Split('/')
            : [];
        if (ObjectKeys.SpaceOf(path) is { } space && _spaces?.Contains(space) == false)
        {
            _skipped.Note(path, change.Value.Span, change.Time);
        }
    }

    private void NoteImages(string key, ReadOnlySpan<byte> value, DateTimeOffset time)
    {
        if (SpaceOfImages is not null && key.StartsWith($"{_prefix}pods/{SpaceOfImages}/", StringComparison.Ordinal))
        {
            Images.AddRange(StoredPod.ImagesOf(value, time));
        }
    }

    private static string? SpaceOfRelease(ReadOnlySpan<byte> value) =>
        value.IndexOf("meta.helm.sh/release-namespace"u8) < 0
            ? null
            : StoredValue.Of(value).Outline?.Annotation("meta.helm.sh/release-namespace");

    // Most keys are ruled out by this, without decoding their values.
    private bool IsWanted(string key, ReadOnlySpan<byte> value) =>
        key.StartsWith(_prefix, StringComparison.Ordinal)
        && key[_prefix.Length..].Split('/') is not ["events" or "minions", ..] and var path
        && (
            _spaces is null
            || ObjectKeys.SpaceOf(path) is not { } space
            || _spaces.Contains(space)
            || path[0] is "rolebindings" or "roles"
            || _spaces.Contains(SpaceOfRelease(value) ?? "")
        );

    private async Task<List<ObjectState>> ReadPointAsync(
        HistoryInterval interval,
        RestoreSource.FromPoint point,
        CancellationToken cancellationToken
    )
    {
        var states = new List<ObjectState>();
        await KeyHistory.ReadKeysAsync(
            point,
            scratch,
            (key, bytes) =>
            {
                if (
                    _found != StoredObjects.Prefix
                    && key.EndsWith($"/{StoredObjects.KubeSystem}", StringComparison.Ordinal)
                    && StoredObjects.IsOfCluster(point, bytes.ToArray())
                )
                {
                    _found = key[..^StoredObjects.KubeSystem.Length];
                }

                NoteImages(key, bytes, point.Point.StartedAt);
                if (IsWanted(key, bytes) && Read(key, bytes) is var (name, facts) && facts.Keeper != Keeper.Cluster)
                {
                    states.Add(
                        new(name, key, facts, point.Point.StartedAt)
                        {
                            Interval = interval,
                            Value = (ObjectVersion.Of(name, key, point.Point.Id, null), _values.Add(bytes)),
                        }
                    );
                }
            },
            cancellationToken
        );
        return states;
    }

    /// <returns>Null if the change is not a state of its own.</returns>
    private ObjectState? Apply(Dictionary<string, ObjectState> current, KeyChange change, HistoryInterval interval)
    {
        var before = current.GetValueOrDefault(change.Key);
        if (change.IsDeletion)
        {
            return current.Remove(change.Key)
                ? new(before!.Name, change.Key, null, change.Time) { Interval = interval, After = change.After }
                : null;
        }

        if (
            Read(change.Key, change.Value.Span) is not var (name, facts)
            || (facts.Keeper == Keeper.Cluster && before?.Facts!.Keeper is null or Keeper.Cluster)
        )
        {
            return null;
        }

        var value = (
            ObjectVersion.Of(name, change.Key, interval.Start.Point.Id, change.After),
            _values.Add(change.Value.Span)
        );
        // The status of these types is not restored, and a lease is renewed every few seconds.
        if (
            before is not null
            && name.Type is { IsKubernetes: true, Kind: not ("Job" or "Pod") }
            && (before.Facts!.Fingerprint == facts.Fingerprint || (name.Type.Kind == "Lease" && !facts.IsTerminating))
        )
        {
            before.Value = value;
            return null;
        }

        return current[change.Key] = new(name, change.Key, facts, change.Time)
        {
            Interval = interval,
            After = change.After,
            Value = value,
        };
    }

    private (ObjectName Name, StateFacts Facts)? Read(string key, ReadOnlySpan<byte> bytes)
    {
        var value = StoredValue.Of(bytes);
        return _keys.NameOf(key, value) is { } name ? (name, StateFacts.Of(name, value, bytes, items)) : null;
    }
}
