using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery;

namespace Dr.Sources.Kubernetes.Model;

/// <summary>
/// The annotation of a workload that a rollback has stopped. It has the former values, so a state that was stored meanwhile is restored
/// as running. Pure.
/// </summary>
public static class StopMark
{
    public const string Annotation = "rollback.dr-restore/stopped";

    private const string Retention = "persistentVolumeClaimRetentionPolicy";

    public static bool AppliesTo(ResourceType type) => Stopping(type) is not null;

    /// <summary>The merge patch that stops and marks a workload.</summary>
    /// <param name="isDeletedNext">Whether its claims must also outlive its deletion.</param>
    public static JsonObject PatchOf(ResourceType type, JsonObject live, RunId run, bool isDeletedNext)
    {
        var running = live.DeepClone().AsObject();
        Remove(type, running);
        var spec = Stopping(type)!;
        if (running.ObjectAt("spec", Retention) is { } policy)
        {
            spec[Retention] = new JsonObject
            {
                ["whenScaled"] = "Retain",
                ["whenDeleted"] = isDeletedNext ? "Retain" : policy.TextAt("whenDeleted"),
            };
        }

        var mark = new JsonObject { ["run"] = $"{run}", ["spec"] = Inverse(spec, running["spec"]) };
        return new()
        {
            ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [Annotation] = mark.ToJsonString() } },
            ["spec"] = spec,
        };
    }

    /// <summary>The merge patch that starts a stopped workload again; null if it is not stopped.</summary>
    public static JsonObject? StartOf(ResourceType type, JsonObject live) =>
        Read(type, live).ObjectAt("spec") is { } former
            ? new()
            {
                ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [Annotation] = null } },
                ["spec"] = former.DeepClone(),
            }
            : null;

    /// <summary>The run that has stopped a workload; null if none has, or if it was started again.</summary>
    public static string? RunOf(ResourceType type, JsonObject content) => Read(type, content).TextAt("run");

    /// <param name="content">Becomes what it was before it was stopped.</param>
    public static void Remove(ResourceType type, JsonObject content)
    {
        if (Read(type, content).ObjectAt("spec") is { } former)
        {
            Merge(content.ObjectAt("spec")!, former);
        }

        content.ObjectAt("metadata")!.RemoveWithin("annotations", Annotation);
    }

    /// <summary>Applies a merge patch.</summary>
    public static void Merge(JsonObject target, JsonObject patch)
    {
        foreach (var (key, value) in patch)
        {
            if (value is null)
            {
                target.Remove(key);
            }
            else if (value is JsonObject inner && target[key] is JsonObject existing)
            {
                Merge(existing, inner);
            }
            else
            {
                target[key] = value.DeepClone();
            }
        }
    }

    private static JsonNode? Read(ResourceType type, JsonObject content)
    {
        if (content.Annotation(Annotation) is not { } text || Stopping(type) is not { } stopped)
        {
            return null;
        }

        try
        {
            return JsonNode.DeepEquals(stopped, Inverse(stopped, content["spec"])) ? JsonNode.Parse(text) : null;
        }
        catch (JsonException)
        {
            // A user has edited it.
            return null;
        }
    }

    private static JsonObject? Stopping(ResourceType type) =>
        JsonNode
            .Parse(
                type.Name switch
                {
                    "deployments.apps" or "statefulsets.apps" or "replicasets.apps" or "replicationcontrollers" =>
                        """{"replicas":0}""",
                    "cronjobs.batch" => """{"suspend":true}""",
                    "daemonsets.apps" => """{"template":{"spec":{"nodeSelector":{"dr-restore/stopped":"true"}}}}""",
                    _ => "null",
                }
            )
            ?.AsObject();

    /// <summary>The merge patch that takes another one back.</summary>
    private static JsonNode? Inverse(JsonNode? patch, JsonNode? before) =>
        patch is JsonObject members && before is JsonObject
            ? new JsonObject(
                members.Select(member => KeyValuePair.Create(member.Key, Inverse(member.Value, before[member.Key])))
            )
            : before?.DeepClone();
}
