using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Clones;

/// <summary>Keeps a workload from running pods, in a way that one command takes back. Pure.</summary>
internal static class StoppedWorkloads
{
    private const string Mark = "dr-restore/stopped";

    /// <summary>The first version of Kubernetes in which a bare pod can be stopped.</summary>
    public static Version ForPods { get; } = new(1, 27);

    /// <param name="content">Is modified.</param>
    /// <returns>The command that starts it; null if objects of its type cannot be stopped.</returns>
    public static string? Stop(ObjectName name, JsonObject content)
    {
        var spec = content.ObjectAt("spec")!;
        var subject = $"{name.Type.Kind.ToLowerInvariant()}/{name.Name}";
        switch (name.Type.IsKubernetes ? name.Type.Kind : null)
        {
            case "Deployment" or "StatefulSet" or "ReplicaSet" or "ReplicationController":
                return $"kubectl -n {name.Namespace} scale {subject} --replicas={Exchange("replicas", 0) ?? "1"}";
            case "Job":
                return Patch($"\"parallelism\":{Exchange("parallelism", 0) ?? "1"}");
            case "CronJob":
                spec["suspend"] = true;
                return Patch("\"suspend\":false");
            case "Pod":
                spec["schedulingGates"] = new JsonArray(new JsonObject { ["name"] = Mark });
                return Patch("\"schedulingGates\":null");
            case "DaemonSet":
                (spec.ObjectAt("template", "spec")!["nodeSelector"] ??= new JsonObject())[Mark] = "true";
                return Patch("\"template\":{\"spec\":{\"nodeSelector\":{\"" + Mark + "\":null}}}");
            default:
                return null;
        }

        string? Exchange(string member, int value)
        {
            var old = spec[member]?.ToJsonString();
            spec[member] = value;
            return old;
        }

        string Patch(string member) =>
            $"kubectl -n {name.Namespace} patch {subject} --type=merge -p '{{\"spec\":{{{member}}}}}'";
    }
}
