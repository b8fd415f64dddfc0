using Dr.History.Browsing;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;

namespace Dr.History.Changes;

/// <summary>Reads the changes of a part's items from its module: those that its log lists, and the differences between two points.</summary>
/// <param name="query">A prefix; for objects, an entry of a selection.</param>
internal sealed class ItemHistory(ISourceModule module, string query, string scratch, bool withPatches)
{
    private readonly ObjectSelection? _selection =
        module.Name == RestoreParts.Objects ? new([], query.Length == 0 ? [] : [query]) : null;

    public async Task<IntervalChanges> ReadAsync(HistoryInterval interval, CancellationToken cancellationToken)
    {
        using var start = module.Browse(interval.Start, scratch)!;
        var earlier = await ListAsync(start, interval.Start, cancellationToken);
        var present = earlier.Values.ToDictionary(item => item.Name, item => item.IsNamed);
        var changes = new List<HistoryChange>();
        if (interval.Replay is { } replay)
        {
            var log = new LoggedItems(
                interval,
                query,
                present,
                earlier.Values.ToDictionary(item => item.Name, item => item.Stored.Rows)
            );
            await foreach (var logged in module.Changes!.ListAsync(interval.Start, replay, cancellationToken))
            {
                log.Add(logged);
            }

            changes = log.Changes;
        }

        if (interval.End is null)
        {
            return new(changes, present);
        }

        using var end = module.Browse(interval.End, scratch)!;
        var later = await ListAsync(end, interval.End, cancellationToken);
        var differing = Differences(earlier, later, present)
            .FindAll(pair => !start.IsInGap(pair.Item.Stored) && !end.IsInGap(pair.Item.Stored));
        var keys = differing
            .Where(pair => withPatches && pair.Type == ChangeType.Changed)
            .Select(pair => pair.Item.Stored.Key)
            .ToHashSet();
        var before = await start.ReadTextsAsync(keys, cancellationToken);
        var after = await end.ReadTextsAsync(keys, cancellationToken);
        changes.AddRange(
            differing.Select(pair => new HistoryChange(module.Name, pair.Item.Name, pair.Type, interval.Until)
            {
                Interval = interval,
                IsNamed = pair.Item.IsNamed,
                // The item returned during a gap in the log.
                IsRestore = pair.Type == ChangeType.Created && earlier.ContainsKey(pair.Item.Stored.Key),
                Namespace = pair.Item.Namespace,
                Patch = PointDiff.Patch(
                    before.GetValueOrDefault(pair.Item.Stored.Key),
                    after.GetValueOrDefault(pair.Item.Stored.Key),
                    pair.Item.Name
                ),
            })
        );
        return new(changes, later.Values.ToDictionary(item => item.Name, item => item.IsNamed));
    }

    /// <param name="present">The names that exist after the logged changes.</param>
    private static List<(Item Item, ChangeType Type)> Differences(
        Dictionary<string, Item> earlier,
        Dictionary<string, Item> later,
        Dictionary<string, bool> present
    ) =>
        [
            .. from item in later.Values.Concat(earlier.Values).DistinctBy(item => item.Stored.Key)
            let old = earlier.GetValueOrDefault(item.Stored.Key)
            let exists = later.ContainsKey(item.Stored.Key)
            let existed = present.ContainsKey((old ?? item).Name)
            where exists != existed || (exists && old?.Stored.Fingerprint != item.Stored.Fingerprint)
            select (
                item,
                !exists ? ChangeType.Deleted
                : existed ? ChangeType.Changed
                : ChangeType.Created
            ),
        ];

    private async Task<Dictionary<string, Item>> ListAsync(
        IPartBrowser browser,
        RestoreSource.FromPoint point,
        CancellationToken cancellationToken
    )
    {
        if (_selection is null)
        {
            return (await browser.ListAsync(query, withSizes: false, cancellationToken)).ToDictionary(
                item => item.Key,
                item => new Item(item, item.Name == query, null)
            );
        }

        // The key of an object is TYPE/[NAMESPACE/]NAME. A listing has no labels, so they are taken to match.
        var types = ObjectsFacts
            .Of(point.Point.Manifest)!
            .Types.ToDictionary(type => type.Type, type => type.ToResource());
        return (
            from item in await browser.ListAsync("", withSizes: false, cancellationToken)
            let segments = item.Key.Split('/')
            let name = new ObjectName(types[segments[0]], segments.Length == 3 ? segments[1] : null, segments[^1])
            where _selection.Covers(name, null)
            select new Item(item, _selection.Names(name), name.Type == ApiTypes.Namespaces ? name.Name : name.Namespace)
        ).ToDictionary(item => item.Stored.Key);
    }

    private sealed record Item(PointItem Stored, bool IsNamed, string? Namespace)
    {
        public string Name => Stored.Name;
    }
}
