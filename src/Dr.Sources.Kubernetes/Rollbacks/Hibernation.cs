using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>How the pods of CloudNativePG are stopped. Its operator must keep running, because it serves the webhooks. Pure.</summary>
internal static class Hibernation
{
    public const string Group = "postgresql.cnpg.io";

    private const string Annotation = "cnpg.io/hibernation";

    public static bool AppliesTo(ResourceType type) => type is { Group: Group, Kind: "Cluster" };

    public static bool IsOn(ServedObject item) =>
        AppliesTo(item.Name.Type) && item.Content.Annotation(Annotation) == "on";

    /// <summary>The merge patch that ends it.</summary>
    public static JsonObject End() =>
        new() { ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [Annotation] = null } } };

    public static string Command(string? space, string cluster, string state) =>
        $"`kubectl -n {space} annotate --overwrite clusters.{Group}/{cluster} {Annotation}={state}`";

    /// <param name="owner">A Cluster or a Pooler.</param>
    public static string HintFor(string? space, OwnerReference owner) =>
        owner.Kind == "Pooler"
            ? $"run `kubectl -n {space} scale poolers.{Group}/{owner.Name} --replicas=0`"
            : $"leave the operator running, run {Command(space, owner.Name, "on")}, and wait until its pods are gone";
}
