using System.Text.Json.Nodes;

namespace Dr.EndToEnd.Tests.Twins;

/// <summary>An object as the API server returned it.</summary>
internal sealed record ClusterObject(ResourceType Type, JsonNode Json)
{
    public string Kind => Type.Kind;

    public string Name => (string)Metadata["name"]!;

    public string Id => $"{Kind}/{Name}";

    public string Uid => (string)Metadata["uid"]!;

    public string Path => $"{Type.Collection}/{Name}";

    public JsonNode Metadata => Json["metadata"]!;

    public string? Phase => (string?)Json["status"]?["phase"];

    public IEnumerable<JsonNode> Owners => Metadata["ownerReferences"]?.AsArray().OfType<JsonNode>() ?? [];

    public bool IsTerminating => Metadata["deletionTimestamp"] is not null;

    public bool IsHelmRecord => Kind == "Secret" && (string?)Json["type"] == "helm.sh/release.v1";

    public bool IsFinishedJob => Kind == "Job" && HasCondition("Complete");

    public bool IsWorkload => Kind is "Deployment" or "StatefulSet" or "Job";

    /// <summary>Whether Kubernetes creates it for another object. Dr does not restore these.</summary>
    public bool IsDerived => Kind is "Pod" or "ReplicaSet" or "ControllerRevision" or "EndpointSlice" or "Event";

    public bool HasCondition(string type) =>
        Json["status"]?["conditions"] is JsonArray conditions
        && conditions.Any(condition => (string?)condition!["type"] == type && (string?)condition["status"] == "True");

    public bool IsOwnedBy(ClusterObject owner) => Owners.Any(reference => (string?)reference["uid"] == owner.Uid);
}
