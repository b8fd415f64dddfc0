using DiffPlex.Renderer;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Modules.Browsing;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Browsing;
using Dr.Sources.Kubernetes.Capture;

namespace Dr.History.Browsing;

/// <summary>Compares a point with another one, or with the objects of the running cluster. Use an instance once.</summary>
/// <param name="path">Null for everything.</param>
public sealed class PointDiff(PointBrowser before, ItemPath? path, bool withPatches)
{
    public const string Live = "live";

    private readonly List<string> _compared = [];
    private readonly List<ItemChange> _changes = [];
    private readonly List<string> _notCompared = [];

    private string From => $"{before.Source.Point.Id}";

    private string Prefix => path?.Name ?? "";

    /// <exception cref="DrException">The path matches nothing in either point (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task<DiffReport> WithPointAsync(PointBrowser after, CancellationToken cancellationToken)
    {
        var to = $"{after.Source.Origin}";
        foreach (var part in path is null ? before.Parts.Union(after.Parts) : [path.Part])
        {
            if (path is null && !(before.Parts.Contains(part) && after.Parts.Contains(part)))
            {
                _notCompared.Add($"{part}: point {(before.Parts.Contains(part) ? to : From)} does not hold it");
            }
            else if (path is not null || (before.CanOpen(part) && after.CanOpen(part)))
            {
                using var newer = after.Open(part);
                await CompareAsync(part, newer, to, cancellationToken);
            }
        }

        return new DiffReport(From, to, _compared, _changes, _notCompared);
    }

    /// <exception cref="DrException">The path is not of objects, or the cluster has no <c>objects</c> (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task<DiffReport> WithLiveAsync(
        ClusterOptions cluster,
        string scratch,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        if (path is { Part: not RestoreParts.Objects })
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot compare {path.Part} with `live`: only objects are read from the running cluster",
                "take a backup now, and compare with `latest`"
            );
        }

        var options =
            cluster.Source<ObjectOptions>()
            ?? throw new DrException(
                ErrorCode.Usage,
                $"cannot read the running cluster: cluster {cluster.Name} has no 'objects' section in dr.yaml",
                "add `objects: {kubeconfig: FILE}` to it"
            );
        using var live = await new LiveObjects(options, cluster.Name, scratch, clock).ExportAsync(
            before.Source.Point.Manifest,
            Prefix,
            cancellationToken
        );
        await CompareAsync(RestoreParts.Objects, live, Live, cancellationToken);
        return new DiffReport(From, Live, _compared, _changes, _notCompared);
    }

    private async Task CompareAsync(string part, IPartBrowser newer, string to, CancellationToken cancellationToken)
    {
        using var older = before.Open(part);
        var left = await older.ListAsync(Prefix, withSizes: false, cancellationToken);
        var right = await newer.ListAsync(Prefix, withSizes: false, cancellationToken);
        if (left.Count + right.Count == 0 && path is { Name.Length: > 0 })
        {
            var names = await PointBrowser.NamesAsync(older, "", cancellationToken);
            throw path.Unknown(
                $"{From} or {to}",
                names.Union(await PointBrowser.NamesAsync(newer, "", cancellationToken))
            );
        }

        var pairs = Differing(left, right)
            .Where(pair => !older.IsInGap(pair.Item) && !newer.IsInGap(pair.Item))
            .ToList();
        var keys = withPatches ? pairs.Select(pair => pair.Item.Key).ToHashSet() : [];
        var texts =
            keys.Count == 0
                ? default
                : (
                    Old: await older.ReadTextsAsync(keys, cancellationToken),
                    New: await newer.ReadTextsAsync(keys, cancellationToken)
                );
        _compared.Add(part);
        _notCompared.AddRange(older.Gaps.Select(gap => $"{part}:{gap} could not be listed for {From}"));
        _notCompared.AddRange(newer.Gaps.Select(gap => $"{part}:{gap} could not be listed for {to}"));
        _changes.AddRange(
            from pair in pairs.OrderBy(pair => pair.Item.Name, StringComparer.Ordinal)
            let name = pair.Item.Name
            let patch = Patch(
                texts.Old?.GetValueOrDefault(pair.Item.Key),
                texts.New?.GetValueOrDefault(pair.Item.Key),
                name
            )
            select new ItemChange(part, name, pair.Kind, pair.Before?.Rows, pair.After?.Rows, patch)
        );
    }

    private static IEnumerable<Pair> Differing(List<PointItem> before, List<PointItem> after)
    {
        var left = before.ToDictionary(item => item.Key, StringComparer.Ordinal);
        foreach (var item in after)
        {
            if (!left.Remove(item.Key, out var old) || old.Fingerprint != item.Fingerprint)
            {
                yield return new Pair(old, item);
            }
        }

        foreach (var item in left.Values)
        {
            yield return new Pair(item, null);
        }
    }

    internal static string? Patch(string? before, string? after, string name) =>
        before is null && after is null
            ? null
            : UnidiffRenderer.GenerateUnidiff(
                before?.TrimEnd('\n') ?? "",
                after?.TrimEnd('\n') ?? "",
                before is null ? "/dev/null" : $"a/{name}",
                after is null ? "/dev/null" : $"b/{name}",
                ignoreWhitespace: false
            );

    private sealed record Pair(PointItem? Before, PointItem? After)
    {
        public PointItem Item => After ?? Before!;

        public ChangeKind Kind =>
            Before is null ? ChangeKind.Added
            : After is null ? ChangeKind.Removed
            : ChangeKind.Changed;
    }
}
