using Dr.History.Browsing;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Sources.Etcd.Browsing;
using Dr.Sources.Kubernetes.Browsing;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.History.Changes;

/// <summary>Reads the changes of objects, Secrets included, and of other keys from etcd's snapshots and changes. Needs no server.</summary>
/// <param name="query">An entry of a selection of objects, or a prefix of keys; null for all objects and all other keys.</param>
/// <param name="types">The known types.</param>
internal sealed class KeyspaceHistory(
    ItemPath? query,
    IReadOnlyList<ResourceType> types,
    string scratch,
    bool keepsValues
)
{
    private readonly ObjectSelection? _selection =
        query?.Part == RestoreParts.Etcd ? null : new([], query is { Name.Length: > 0 } ? [query.Name] : []);
    private readonly ObjectNames _names = new(types);
    private readonly ObjectKeys _keys = new(types);

    // Most keys are ruled out by this, without decoding their values.
    private string KeyPart => field ??= _selection?.Namespaces is { Count: 1 } spaces ? $"/{spaces.Single()}" : "";

    public async Task<IntervalChanges> ReadAsync(HistoryInterval interval, CancellationToken cancellationToken)
    {
        var state = await ReadPointAsync(interval.Start, cancellationToken);
        var changes = new List<HistoryChange>();
        await foreach (
            var change in interval.Replay is null
                ? AsyncEnumerable.Empty<KeyChange>()
                : KeyHistory.ReadChangesAsync(interval.Replay, cancellationToken)
        )
        {
            var after = change.IsDeletion ? null : Read(change.Key, change.Value.Span);
            state.Remove(change.Key, out var before);
            changes.AddRange(Between(before, after, change.Time, change.After, interval));
            if (after is not null)
            {
                state[change.Key] = after;
            }
        }

        if (interval.End is { } end)
        {
            var earlier = state;
            var time = end.Point.StartedAt;
            state = await ReadPointAsync(end, cancellationToken);
            changes.AddRange(
                earlier
                    .Keys.Union(state.Keys)
                    .SelectMany(key =>
                        Between(earlier.GetValueOrDefault(key), state.GetValueOrDefault(key), time, null, interval)
                    )
            );
        }

        return new(
            changes,
            state
                .Values.Where(item => !item.Value.IsTerminating)
                .DistinctBy(item => item.Name)
                .ToDictionary(item => item.Name, item => item.IsNamed)
        );
    }

    private IEnumerable<HistoryChange> Between(
        Item? before,
        Item? after,
        DateTimeOffset time,
        long? offset,
        HistoryInterval interval
    )
    {
        if (
            (after ?? before) is not { } item
            || (offset is null && before?.Value.Fingerprint == after?.Value.Fingerprint)
        )
        {
            return [];
        }

        if (before is not null && after is not null && before.Value.Uid != after.Value.Uid)
        {
            return [.. Between(before, null, time, offset, interval), .. Between(null, after, time, offset, interval)];
        }

        var type =
            before is null && !item.Value.IsTerminating ? ChangeType.Created
            : after is null || after.Value.IsTerminating ? ChangeType.Deleted
            : ChangeType.Changed;
        return
        [
            new HistoryChange(item.Object is null ? RestoreParts.Etcd : RestoreParts.Objects, item.Name, type, time)
            {
                Interval = interval,
                After = offset,
                Namespace = item.Object?.Type == ApiTypes.Namespaces ? item.Object.Name : item.Object?.Namespace,
                IsNamed = item.IsNamed,
                IsUndecoded = item.IsUndecoded,
                Origin = item.Origin,
                IsOfController = IsOfController(before, item) && !IsAskedFor(item),
                IsRoutine =
                    item.IsRoutine
                    || before?.Value.IsTerminating == true
                    || (item.Object is not null && before?.Value.Fingerprint == after?.Value.Fingerprint),
                Versions =
                    type == ChangeType.Changed && (before!.Bytes, after!.Bytes) is ({ } old, { } current)
                        ? new(item.Object!, item.Key, old, current)
                        : null,
            },
        ];
    }

    private static bool IsOfController(Item? before, Item item) =>
        item.Origin.IsDerived
        || (before is { Origin.IsBound: false } && item.Origin.IsBound)
        || (before is null && item.Object is { Type.Name: "serviceaccounts", Name: "default" });

    private bool IsAskedFor(Item item) =>
        item.IsNamed
        || (query is { Name.Length: > 0 } && ObjectSelection.NamesTypeAmong(query.Name, [item.Object!.Type]));

    private async Task<Dictionary<string, Item>> ReadPointAsync(
        RestoreSource.FromPoint point,
        CancellationToken cancellationToken
    )
    {
        var items = new Dictionary<string, Item>(StringComparer.Ordinal);
        await KeyHistory.ReadKeysAsync(
            point,
            scratch,
            (key, value) =>
            {
                if (Read(key, value) is { } item)
                {
                    items[key] = item;
                }
            },
            cancellationToken
        );
        return items;
    }

    /// <returns>Null if the query does not cover it.</returns>
    private Item? Read(string key, ReadOnlySpan<byte> bytes)
    {
        if (_selection is null)
        {
            return key.StartsWith(query!.Name, StringComparison.Ordinal)
                ? new(key, key, null, new(PointItem.FingerprintOf(bytes))) { IsNamed = key == query.Name }
                : null;
        }

        if (!key.Contains(KeyPart, StringComparison.Ordinal))
        {
            return null;
        }

        var value = StoredValue.Of(bytes);
        var isUndecoded = value.IsUndecoded && key.StartsWith("/registry/", StringComparison.Ordinal);
        if (_keys.NameOf(key, value) is not { } name)
        {
            // The API server's own records: leases, allocated ranges, and the last compaction.
            return query is null || (isUndecoded && KeyPart.Length > 0)
                ? new(key, key, null, value)
                {
                    IsUndecoded = isUndecoded,
                    IsRoutine =
                        key == "compact_rev_key"
                        || (
                            key.StartsWith("/registry/", StringComparison.Ordinal) && !value.IsEncrypted && !isUndecoded
                        ),
                }
                : null;
        }

        return _selection.Covers(name, value.Outline)
            ? new(key, _names.Of(name), name, value with { Outline = null })
            {
                IsNamed = _selection.Names(name),
                Origin = ChangeOrigin.Of(name, value, bytes),
                IsUndecoded = isUndecoded,
                IsRoutine = (name.Type.Kind is "Lease" or "Event" || IsHelper(name)) && !_selection.Names(name),
                Bytes = keepsValues && ObjectText.MayBeShown(name.Type) ? bytes.ToArray() : null,
            }
            : null;
    }

    private static bool IsHelper(ObjectName name) =>
        name.Type.Kind == "Pod" && name.Name.StartsWith(HeldClaims.HelperPrefix, StringComparison.Ordinal);

    /// <param name="Object">Null for any other key.</param>
    private sealed record Item(string Key, string Name, ObjectName? Object, StoredValue Value)
    {
        public bool IsNamed { get; init; }

        public bool IsRoutine { get; init; }

        public bool IsUndecoded { get; init; }

        public ChangeOrigin Origin { get; init; } = ChangeOrigin.Unknown;

        public byte[]? Bytes { get; init; }
    }
}
