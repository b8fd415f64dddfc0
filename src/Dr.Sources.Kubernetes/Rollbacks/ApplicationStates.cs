using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>The objects of an application in the state to restore, and in the cluster. An object that belongs to it in either is in both.</summary>
/// <param name="Wanted">Those that the run writes, by key.</param>
/// <param name="Later">The live ones that the state does not have.</param>
internal sealed record ApplicationStates(
    IReadOnlyDictionary<string, ServedObject> Wanted,
    IReadOnlyDictionary<string, ServedObject> Live,
    IReadOnlyList<ServedObject> Later
)
{
    /// <summary>The request, in which the objects of other applications are only context.</summary>
    public required ResolvedObjects Resolved { get; init; }

    /// <summary>All that was listed, also of other applications in the namespace.</summary>
    public required IReadOnlyList<ServedObject> Listed { get; init; }

    /// <summary>By key: the objects of the state that belong to other applications.</summary>
    public required IReadOnlyDictionary<string, ServedObject> Outside { get; init; }

    /// <summary>Those in which it has objects now.</summary>
    public required IReadOnlyList<string> AggregatedApis { get; init; }

    /// <exception cref="DrException">A type cannot be listed.</exception>
    public static async Task<ApplicationStates> ReadAsync(
        ApiClient client,
        TypeMatch types,
        Inventory inventory,
        RestoreSource source,
        CancellationToken cancellationToken
    ) =>
        await (
            inventory.Rollback!.Data is null
                ? ReadBothAsync(client, types, inventory, source, cancellationToken)
                : ReadPresentAsync(client, types, inventory, source, cancellationToken)
        );

    private static async Task<ApplicationStates> ReadBothAsync(
        ApiClient client,
        TypeMatch types,
        Inventory inventory,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        var resolved = inventory.RequiredObjects.Resolved!;
        var decoded = (await DecodedObjects.ReadAsync(source, inventory.RequiredObjects, cancellationToken))!;
        var stored = resolved.Objects.ToDictionary(
            item => item,
            item => new ServedObject(item.Version.ToName(), decoded.Find(item.Version.ToName())!)
        );
        var candidates = stored
            .Where(pair => pair.Key.Role <= ObjectRole.Related && !pair.Value.IsRoutine)
            .Select(pair => pair.Value)
            .ToList();
        var listed = await ListAsync(
            client,
            types,
            inventory.Rollback!.Namespace,
            candidates,
            source,
            cancellationToken
        );

        // etcd does not have the objects of an aggregated API, so they would all seem new.
        var scope = new ApplicationScope(inventory.Rollback!);
        var aggregated = RecordedObjects.StoredFacts(source)!.StoredElsewhere;
        var unknown = scope.Members(listed).Select(item => item.Name.Type.ApiVersion).Intersect(aggregated).ToList();
        listed.RemoveAll(item => aggregated.Contains(item.Name.Type.ApiVersion));

        // A rollback has saved only the members, and some of them have left the application since.
        var members = resolved.SavedIn is null ? scope.Members(candidates) : candidates;
        var keys = members
            .Concat(scope.Members(listed).Where(item => !IsBorrowed(item)))
            .Select(item => item.Key)
            .ToHashSet();
        var live = listed.Where(item => keys.Contains(item.Key)).ToDictionary(item => item.Key);
        var wanted = candidates
            .Where(item => keys.Contains(item.Key) && IsWritten(item, live))
            .ToDictionary(item => item.Key);

        return new(wanted, live, FindLater(live.Values, [.. stored.Values], wanted.Keys))
        {
            Listed = listed,
            Outside = candidates.Where(item => !keys.Contains(item.Key)).ToDictionary(item => item.Key),
            AggregatedApis = unknown,
            Resolved = resolved with { ExcludesExport = true, Objects = [.. resolved.Objects.Select(Narrow)] },
        };

        ResolvedObject Narrow(ResolvedObject item) =>
            wanted.ContainsKey(stored[item].Key) || item.Role > ObjectRole.Related
                ? item
                : item with
                {
                    Role = ObjectRole.Context,
                };

        // A claim that only the mistake has mounted has the data of another application.
        bool IsBorrowed(ServedObject item) =>
            item.Name.Type == ApiTypes.Claims && !scope.IsNamed(item) && decoded.Has(item.Name);
    }

    /// <summary>For a run that restores only data: it starts the present workloads again, and changes only values of Secrets.</summary>
    private static async Task<ApplicationStates> ReadPresentAsync(
        ApiClient client,
        TypeMatch types,
        Inventory inventory,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        var listed = await ListAsync(client, types, inventory.Rollback!.Namespace, [], source, cancellationToken);
        listed.RemoveAll(item =>
            RecordedObjects.StoredFacts(source)!.StoredElsewhere.Contains(item.Name.Type.ApiVersion)
        );
        var started = listed.Where(item => StopMark.AppliesTo(item.Name.Type) || ApplicationPods.IsUnfinished(item));
        var secrets = await DataValues.ReadAsync(source, inventory, cancellationToken);
        var changed = listed
            .Where(item => secrets.Changes(item.Name))
            .Select(item => item with { Content = secrets.Into(item.Name, item.Content) });
        return new(started.Concat(changed).ToDictionary(item => item.Key), listed.ToDictionary(item => item.Key), [])
        {
            Listed = listed,
            Outside = new Dictionary<string, ServedObject>(),
            AggregatedApis = [],
            Resolved = new([]),
        };
    }

    /// <summary>The record of the last revision of each Helm release.</summary>
    public static IEnumerable<JsonObject> NewestRecords(IEnumerable<ServedObject> objects) =>
        objects
            .Select(item => item.Content)
            .Where(content => HelmRecord.Of(content) is not null)
            .OrderByDescending(record => record.Label("version")?.PadLeft(10), StringComparer.Ordinal)
            .DistinctBy(record => HelmRecord.Of(record)!.Release);

    private static List<ServedObject> FindLater(
        IEnumerable<ServedObject> live,
        List<ServedObject> stored,
        IEnumerable<string> wanted
    )
    {
        // A finished Job or pod that is not written is another one if its uid differs.
        var uids = stored.Select(item => item.Uid).ToHashSet();
        var known = stored
            .Where(item => item.Name.Type != ApiTypes.Jobs && item.Name.Type != ApiTypes.Pods)
            .Select(item => item.Key)
            .Concat(wanted)
            .ToHashSet();
        return
        [
            .. live.Where(item =>
                !known.Contains(item.Key) && !uids.Contains(item.Uid) && !RestoreRules.IsEveryClusters(item.Name)
            ),
        ];
    }

    // A volume is decided with its claim. Its former reclaim policy could delete a disk that is retained now.
    private static bool IsWritten(ServedObject item, Dictionary<string, ServedObject> live)
    {
        if (item.Name.Type == ApiTypes.Volumes)
        {
            return item.Content.At("spec", "claimRef") is null && !live.ContainsKey(item.Key);
        }

        var entry = IndexEntry.Of(item.Name, item.Content) with
        {
            Finished = RestoreRules.WouldRunAgain(item.Name.Type, item.Content, isCopy: false),
        };
        return RestoreRules.Why(item.Name, entry, new()) is null;
    }

    private static async Task<List<ServedObject>> ListAsync(
        ApiClient client,
        TypeMatch types,
        string space,
        List<ServedObject> stored,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        var contents = new LiveContents(client, types);
        var listed = await contents.InAsync(space, cancellationToken);
        if (listed.Concat(stored).Any(item => HelmRecord.Of(item.Content) is not null))
        {
            listed.AddRange(await contents.OfReleasesAsync(space, cancellationToken));
        }

        var aggregated = RecordedObjects.StoredFacts(source)!.StoredElsewhere;
        if (contents.Unlisted.FirstOrDefault(pair => !aggregated.Contains(pair.Key.ApiVersion)).Value is { } refusal)
        {
            throw refusal.WithHint($"a rollback must know all objects of the application; {refusal.Hint}");
        }

        var others = stored
            .Select(item => item.Name)
            .Append(new(ApiTypes.Namespaces, null, space))
            .ExceptBy(listed.Select(item => item.Key), name => $"{name}")
            .ToList();
        foreach (var name in others.Select(types.For).OfType<ObjectName>())
        {
            if (await client.FindAsync(name, cancellationToken) is { } content)
            {
                listed.Add(new(name, content));
            }
        }

        return listed;
    }
}
