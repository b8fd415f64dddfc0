using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Order;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Resolves the uids of owners in the target. Caches those that the run created and queries the rest.</summary>
internal sealed class OwnerLinks(ApiClient client, TypeMatch types, IReadOnlyList<StagedObject> objects)
{
    private readonly HashSet<ObjectNeed> _owners =
    [
        .. objects.SelectMany(item => item.Owners.SelectMany(owner => Places(item.Name, owner))),
    ];
    private readonly ConcurrentDictionary<ObjectNeed, string> _uids = new();

    /// <summary>Remembers a written object if it owns others.</summary>
    public void Remember(ObjectName captured, ApiAnswer answer)
    {
        var need = ObjectNeed.For(captured);
        if (_owners.Contains(need) && (string?)answer.ToJson()["metadata"]?["uid"] is { } uid)
        {
            _uids[need] = uid;
        }
    }

    /// <summary>The owner references for the target. Owners that are missing, or that have yet to adopt it, are returned separately.</summary>
    public async Task<(JsonArray References, IReadOnlyList<OwnerReference> Missing)> ForAsync(
        StagedObject one,
        CancellationToken cancellationToken
    )
    {
        var references = new JsonArray();
        var missing = new List<OwnerReference>();
        foreach (var owner in one.Owners)
        {
            if (await FindAsync(one.Name, owner, cancellationToken) is { } found)
            {
                var reference = owner.ToJson(found.Uid);
                reference["apiVersion"] = found.ApiVersion;
                references.Add((JsonNode)reference);
            }
            else
            {
                missing.Add(owner);
            }
        }

        return (references, missing);
    }

    private async Task<(string Uid, string ApiVersion)?> FindAsync(
        ObjectName name,
        OwnerReference owner,
        CancellationToken cancellationToken
    )
    {
        var type = types.For(owner.Group, owner.Kind);
        if (type is null)
        {
            return null;
        }

        var space = type.IsNamespaced ? name.Namespace : null;
        if (
            CloudNativePg.Adopts(owner, name)
            && !CloudNativePg.IsInitialized(
                await client.FindAsync(new ObjectName(type, space, owner.Name), cancellationToken)
            )
        )
        {
            return null;
        }

        var need = new ObjectNeed(owner.Group, owner.Kind, space, owner.Name);
        if (!_uids.TryGetValue(need, out var uid))
        {
            var found = await client.FindAsync(new ObjectName(type, space, owner.Name), cancellationToken);
            uid = (string?)found?["metadata"]?["uid"];
            if (uid is null)
            {
                return null;
            }

            _uids[need] = uid;
        }

        return (uid, owner.Group == type.Group ? owner.ApiVersion : type.ApiVersion);
    }

    private static IEnumerable<ObjectNeed> Places(ObjectName name, OwnerReference owner) =>
        [new(owner.Group, owner.Kind, name.Namespace, owner.Name), new(owner.Group, owner.Kind, null, owner.Name)];
}
