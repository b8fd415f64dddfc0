using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>The stored values of <see cref="ObjectsInventory.DataKeys"/>. They are held in memory only.</summary>
internal sealed class DataValues(
    string space,
    IReadOnlyDictionary<string, IReadOnlyList<string>> keys,
    DecodedObjects? stored
)
{
    public IEnumerable<ObjectName> Secrets => keys.Keys.Select(name => new ObjectName(ApiTypes.Secrets, space, name));

    public static async Task<DataValues> ReadAsync(
        RestoreSource source,
        Inventory inventory,
        CancellationToken cancellationToken
    )
    {
        var keys = inventory.RequiredObjects.DataKeys ?? new Dictionary<string, IReadOnlyList<string>>();
        var stored =
            keys.Count == 0
                ? null
                : await DecodedObjects.ReadAsync(source, inventory.RequiredObjects, cancellationToken);
        return new(inventory.Rollback!.Namespace, keys, stored);
    }

    public bool Changes(ObjectName name) => Secrets.Contains(name);

    /// <summary>A copy of a Secret of the target, with the stored values.</summary>
    public JsonObject Into(ObjectName name, JsonObject present)
    {
        var (content, values) = (present.DeepClone().AsObject(), stored!.Find(name));
        foreach (var key in keys[name.Name])
        {
            (content["data"] ??= new JsonObject())[key] = values.TextAt("data", key);
        }

        return content;
    }

    public bool AreIn(ObjectName name, JsonObject? present) =>
        present is not null && JsonNode.DeepEquals(Into(name, present)["data"], present["data"]);
}
