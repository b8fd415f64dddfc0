using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>
/// Gives a custom resource or a job its stored status right after it was written, before its controller repeats work that is
/// done. A copy gets none, because a status may name things outside the cluster that belong to the original. Safe for concurrent use.
/// </summary>
internal sealed class StoredStatus(
    ApiClient client,
    TypeMatch types,
    DecodedObjects decoded,
    ObjectsInventory inventory
)
{
    private const string Jobs = "jobs.batch";
    private const string Observed = "observedGeneration";

    private readonly ObjectWriter _writer = new(client);

    public bool Has(ObjectName name) => decoded.Has(name);

    /// <summary>Whether the target has a job as <see cref="Prepare"/> makes it.</summary>
    public bool IsHeld(ObjectName name, JsonObject live) =>
        name.Type.Name == Jobs && (int?)live.At("spec", "parallelism") == 0 && Find(name) is not null;

    /// <summary>Adapts an object that is about to be created.</summary>
    public void Prepare(ObjectName name, JsonObject content)
    {
        if (Find(name) is not { } stored)
        {
            return;
        }

        if (name.Type.Name == Jobs)
        {
            // It must start no pod until it has its status. Servers before 1.22 lack suspend.
            (content["spec"]!["suspend"], content["spec"]!["parallelism"]) = (true, 0);
        }
        else
        {
            // A type with the subresource ignores this.
            content["status"] = stored["status"]!.DeepClone();
        }
    }

    /// <param name="read">Returns the object as the target has it.</param>
    /// <returns>Null unless the server refuses the status.</returns>
    public async Task<Finding?> WriteAsync(
        StagedObject one,
        ObjectName target,
        Func<JsonObject> read,
        CancellationToken cancellationToken
    )
    {
        // The status of an object that was never deleted is newer than the stored one.
        if (
            Find(one.Name) is not { } stored
            || read() is var live && live.TextAt("metadata", "uid") == stored.TextAt("metadata", "uid")
            || (one.Name.Type.Name == Jobs && !IsHeld(one.Name, live))
        )
        {
            return null;
        }

        try
        {
            await WriteAsync(target, stored, live, cancellationToken);
            return null;
        }
        catch (ClusterException exception) when (Refusals.IsOfObject(exception))
        {
            return Refusals.OfStatus(one.Name, exception, inventory);
        }
    }

    private async Task WriteAsync(
        ObjectName target,
        JsonObject stored,
        JsonObject live,
        CancellationToken cancellationToken
    )
    {
        var status = stored["status"]!.DeepClone();
        var hasSubresource = types.HasStatus(target.Type);
        // A new object counts its generations from 1 again.
        foreach (var place in status.ListAt("conditions").Append(status).OfType<JsonObject>())
        {
            if (hasSubresource && place[Observed] is { } seen)
            {
                var isCurrent = JsonNode.DeepEquals(seen, stored.At("metadata", "generation"));
                place[Observed] = isCurrent ? live.At("metadata", "generation")?.DeepClone() : 0;
            }
        }

        var patch = new JsonObject { ["status"] = status };
        await _writer.MergeAsync(target, patch, cancellationToken, hasSubresource ? "status" : null);
        if (target.Type.Name == Jobs)
        {
            var spec = new JsonObject
            {
                ["suspend"] = stored.At("spec", "suspend")?.DeepClone(),
                ["parallelism"] = stored.At("spec", "parallelism")?.DeepClone(),
            };
            await _writer.MergeAsync(target, new JsonObject { ["spec"] = spec }, cancellationToken);
        }
    }

    /// <returns>The stored object with the status to write; null if there is none.</returns>
    private JsonObject? Find(ObjectName name)
    {
        if (
            inventory.NamespaceMapping is not null
            || (name.Type.IsKubernetes && name.Type.Name != Jobs)
            || name.Type.Name == CloudNativePg.Clusters
            || decoded.Find(name) is not { } stored
        )
        {
            return null;
        }

        // Of a running job, only the completed work still holds.
        if (
            name.Type.Name == Jobs
            && !IndexEntry.IsFinished(name.Type, stored)
            && stored.ObjectAt("status") is { } status
        )
        {
            stored.RemoveWithin(
                "status",
                [.. status.Select(member => member.Key).Except(["succeeded", "completedIndexes"])]
            );
        }

        return stored.ObjectAt("status") is { Count: > 0 } ? stored : null;
    }
}
