using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Workloads;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Archive;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>The content of <see cref="ResolvedObjects"/>, as the cluster has served it. It is held in memory only. Safe for concurrent use.</summary>
internal sealed class DecodedObjects
{
    private readonly List<(ObjectName Name, ObjectRole Role, ApiAnswer Content)> _objects;
    private readonly Dictionary<string, ApiAnswer> _byTarget;
    private readonly bool _isCopy;

    private DecodedObjects(ObjectsInventory inventory, IEnumerable<(ResolvedObject Object, byte[] Json)> objects)
    {
        _objects =
        [
            .. from pair in objects
            let name = pair.Object.Version.ToName()
            let content = AsRunning(name.Type, new ApiAnswer(pair.Json))
            let version = content.ToJson().TextAt("apiVersion")!.Split('/')[^1]
            select (name with { Type = name.Type with { Version = version } }, pair.Object.Role, content),
        ];
        var mapping = new NamespaceMapping(inventory.NamespaceMapping);
        _byTarget = _objects.ToDictionary(item => $"{mapping.Of(item.Name)}", item => item.Content);
        _isCopy = inventory.NamespaceMapping is not null;
    }

    /// <summary>All but Secrets, stripped as for an export.</summary>
    public IEnumerable<StoredObject> Objects =>
        from item in _objects
        where item.Name.Type != ApiTypes.Secrets
        let served = item.Content.ToJson()
        let entry = IndexEntry.Of(item.Name, served) with
        {
            Finished = RestoreRules.WouldRunAgain(item.Name.Type, served, _isCopy),
        }
        select new StoredObject(
            entry,
            item.Name,
            item.Content.Utf8Json.Length,
            () => Stripped(item.Name, item.Content.ToJson())
        )
        {
            IsSelected = item.Role != ObjectRole.Context,
        };

    public IEnumerable<(ObjectName Name, JsonObject Content, bool IsSelected)> Secrets =>
        from item in _objects
        where item.Name.Type == ApiTypes.Secrets
        select (item.Name, item.Content.ToJson(), item.Role != ObjectRole.Context);

    /// <summary>With the pods.</summary>
    public IEnumerable<ServedObject> Workloads =>
        from item in _objects
        where item.Name.Type == ApiTypes.Pods || Workload.Types.Contains(item.Name.Type)
        select new ServedObject(item.Name, item.Content.ToJson());

    public IEnumerable<ObjectStatus> Statuses =>
        from item in _objects
        where !item.Name.Type.IsKubernetes
        let status = item.Content.ToJson().ObjectAt("status")
        where status is not null
        select new ObjectStatus(item.Name.Type.Name, item.Name.Namespace, item.Name.Name, status);

    /// <returns>Null unless the request was resolved.</returns>
    /// <inheritdoc cref="IPointSandbox.ReadObjectsAsync" path="/exception"/>
    public static async Task<DecodedObjects?> ReadAsync(
        RestoreSource source,
        ObjectsInventory inventory,
        CancellationToken cancellationToken
    )
    {
        if (inventory.Resolved?.Objects is not { } objects)
        {
            return null;
        }

        var point = (RestoreSource.FromPoint)source;
        var decoded = inventory.Resolved.SavedIn is null
            ? await point.Sandbox!.ReadObjectsAsync([.. objects.Select(item => item.Version)], cancellationToken)
            : SavedObjects.Read(inventory.Resolved, point);
        return new(inventory, objects.Zip(decoded));
    }

    /// <param name="served">Is modified.</param>
    public static JsonObject Stripped(ObjectName name, JsonObject served)
    {
        Stripping.Strip(name.Type, served);
        return served;
    }

    /// <param name="name">In the target.</param>
    public bool Has(ObjectName name) => _byTarget.ContainsKey($"{name}");

    /// <summary>A new copy of the whole object; null if it is not among these.</summary>
    /// <param name="name">In the target.</param>
    public JsonObject? Find(ObjectName name) => _byTarget.TryGetValue($"{name}", out var found) ? found.ToJson() : null;

    private static ApiAnswer AsRunning(ResourceType type, ApiAnswer stored)
    {
        if (!StopMark.AppliesTo(type))
        {
            return stored;
        }

        var content = stored.ToJson();
        StopMark.Remove(type, content);
        return new(ObjectWriter.Bytes(content));
    }
}
