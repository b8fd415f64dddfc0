using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>Adapts an object to the target cluster as the inventory specifies. Pure, and idempotent unless a mapping has a cycle.</summary>
public sealed class ObjectChanges(ObjectsInventory inventory)
{
    /// <summary>Modifies the object in place and returns what was changed.</summary>
    /// <param name="content">As captured.</param>
    /// <param name="isLiving">The object already runs in the target, so it is not stopped.</param>
    public ObjectChange Apply(ObjectName name, JsonObject content, bool isLiving = false) =>
        content.ObjectAt("spec") is { } spec
            ? name.Type.Name switch
            {
                "services" => new ServiceChanges(inventory).Apply(spec),
                "persistentvolumeclaims" => Claim(content, spec),
                "persistentvolumes" => Class(spec),
                "pods" when !isLiving => Priority(spec),
                "statefulsets.apps" => Hold(spec, isLiving) | Templates(spec),
                "cronjobs.batch" => Suspend(spec, isLiving),
                "customresourcedefinitions.apiextensions.k8s.io" => DefinitionChanges.Apply(content),
                _ when IsScaled(name.Type) => Hold(spec, isLiving),
                _ => ObjectChange.None,
            }
            : ObjectChange.None;

    /// <summary>The merge patch that releases a held object, built from the captured object. Null if nothing is held.</summary>
    public JsonObject? Releasing(ObjectName name, JsonObject captured)
    {
        var change = Apply(name, captured.DeepClone().AsObject());
        var spec = captured.ObjectAt("spec");
        return change.HasFlag(ObjectChange.Held) ? Patch("replicas", spec.At("replicas") ?? 1)
            : change.HasFlag(ObjectChange.Suspended) ? Patch("suspend", false)
            : null;
    }

    /// <summary>Whether objects of that type can be held at all.</summary>
    public static bool Holds(ResourceType type) =>
        IsScaled(type) || type.Name is "statefulsets.apps" or "cronjobs.batch";

    // Admission rejects any priority but the one that it computes, which depends on the cluster's default class.
    private static ObjectChange Priority(JsonObject spec)
    {
        spec.Remove("priority");
        return ObjectChange.None;
    }

    private static JsonObject Patch(string member, JsonNode value) =>
        new() { ["spec"] = new JsonObject { [member] = value.DeepClone() } };

    private static bool IsScaled(ResourceType type) =>
        (type.Group, type.Plural)
            is
                ("apps" or "extensions", "deployments" or "replicasets")
                or
                ("", "replicationcontrollers");

    private ObjectChange Hold(JsonObject spec, bool isLiving)
    {
        // An absent replica count means one replica.
        if (
            isLiving
            || inventory.Replicas != ReplicaMode.Hold
            || (spec["replicas"] is { } count && count.ToJsonString() == "0")
        )
        {
            return ObjectChange.None;
        }

        spec["replicas"] = 0;
        return ObjectChange.Held;
    }

    private ObjectChange Suspend(JsonObject spec, bool isLiving)
    {
        if (
            isLiving
            || inventory.CronJobs != CronJobMode.Suspend
            || spec["suspend"]?.GetValueKind() == JsonValueKind.True
        )
        {
            return ObjectChange.None;
        }

        spec["suspend"] = true;
        return ObjectChange.Suspended;
    }

    private ObjectChange Templates(JsonObject spec) =>
        spec.ListAt("volumeClaimTemplates")
            .Select(claim => claim.ObjectAt("spec"))
            .OfType<JsonObject>()
            .Aggregate(ObjectChange.None, (change, claim) => change | Class(claim));

    private ObjectChange Claim(JsonObject content, JsonObject spec)
    {
        if (PlannedClaim.ClassOf(content) == "" && inventory.StorageClasses.ContainsKey(PlannedClaim.NoClass))
        {
            spec["storageClassName"] = "";
        }

        var change = Class(spec) | ClassAnnotation(content);
        if (change != ObjectChange.None && inventory.IsTargeted)
        {
            // It selects volumes of the former class.
            spec.Remove("selector");
        }

        if (inventory.Volumes != VolumeMode.Keep && spec.Remove("volumeName"))
        {
            content.ObjectAt("metadata")?.RemoveWithin("annotations", HeldClaims.ProvisionerAnnotations);
            change |= ObjectChange.Unbound;
        }

        return change;
    }

    private ObjectChange Class(JsonObject spec) =>
        spec.TextAt("storageClassName") is { } name
        && inventory.StorageClasses.TryGetValue(name.Length > 0 ? name : PlannedClaim.NoClass, out var other)
            ? Set(spec, "storageClassName", other)
            : ObjectChange.None;

    private ObjectChange ClassAnnotation(JsonObject content)
    {
        const string key = "volume.beta.kubernetes.io/storage-class";
        return content.Annotation(key) is { } name && inventory.StorageClasses.TryGetValue(name, out var other)
            ? Set(content.ObjectAt("metadata", "annotations")!, key, other)
            : ObjectChange.None;
    }

    private static ObjectChange Set(JsonObject parent, string key, string value)
    {
        parent[key] = value;
        return ObjectChange.StorageClass;
    }
}
