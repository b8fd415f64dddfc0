using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Says what must be reverted before the deployer of an application runs again. It names no value but images. Pure.</summary>
/// <param name="deployers">By the key of an object.</param>
/// <param name="changed">The keys of the objects that the run writes or deletes.</param>
internal sealed class DeployerNotices(
    ApplicationStates states,
    ILookup<string, Deployer> deployers,
    IReadOnlyList<string> changed
)
{
    private const int MaxNamed = 8;

    // These write only when a user runs them.
    private static readonly string[] s_tools =
    [
        "helm",
        "kubectl",
        "kube-controller-manager",
        "before-first-apply",
        ApiWrite.FieldManager,
    ];

    /// <summary>The workloads that the run changes, and whose deployer is not known.</summary>
    public IEnumerable<ServedObject> Unknown =>
        states.Live.Values.Where(item =>
            StopMark.AppliesTo(item.Name.Type)
            && changed.Contains(item.Key)
            && !deployers.Contains(item.Key)
            && !item.Owners.Any(owner => owner.Controller)
        );

    /// <param name="isUndo">The run returns to what they have deployed.</param>
    /// <param name="served">By their keys: the <see cref="Unknown"/> ones, with the fields of each manager.</param>
    public IEnumerable<Finding> List(bool isUndo, IReadOnlyDictionary<string, JsonObject?> served)
    {
        var known =
            from keys in deployers
            from deployer in keys
            group keys.Key by deployer into own
            let revert = isUndo ? "" : Revert(own.Key.Source, own)
            select Notice(
                own.Key.Title,
                revert.Length == 0 ? "can be resumed" : "would deploy the discarded state again",
                $"{revert}{own.Key.Resume}"
            );
        var unknown =
            from item in served
            where !isUndo
            from manager in ManagersOfImages(item.Value)
            group item.Key by manager into own
            select Notice(
                $"the field manager {own.Key}",
                "has written these workloads, and may deploy the discarded state again",
                $"{Revert("its source", own)}let it run again; if it runs by itself, stop it before the rollback"
            );
        return known.Concat(unknown);
    }

    private static Finding Notice(string subject, string message, string hint) =>
        new(Severity.Notice, Codes.Objects.Deployer, subject, message, hint);

    private static IEnumerable<string> ManagersOfImages(JsonObject? workload) =>
        workload
            .ListAt("metadata", "managedFields")
            .Where(entry => $"{entry.At("fieldsV1", "f:spec")}".Contains("\"f:image\"", StringComparison.Ordinal))
            .Select(entry => entry.TextAt("manager") ?? "")
            .Where(manager => !s_tools.Contains(manager) && !manager.StartsWith("kubectl-", StringComparison.Ordinal))
            .Distinct();

    private static string ImagesOf(ServedObject item) =>
        string.Join(" and ", PodSpecs.In(item.Content).SelectMany(pod => ImageChanges.ImagesIn(pod.Spec)).Distinct());

    private string Revert(string source, IEnumerable<string> keys)
    {
        var changes = keys.Intersect(changed)
            .Select(Describe)
            .OrderByDescending(text => text.Contains(" to ", StringComparison.Ordinal))
            .ToList();
        var more = changes.Count > MaxNamed ? $", and {changes.Count - MaxNamed} more" : "";
        return changes.Count == 0 ? "" : $"in {source}, {string.Join(", ", changes.Take(MaxNamed))}{more}. Only then ";
    }

    private string Describe(string key) =>
        (states.Live.GetValueOrDefault(key), states.Wanted.GetValueOrDefault(key)) switch
        {
            (null, _) => $"add {key} again",
            (_, null) => $"remove {key}",
            var (live, wanted) when ImagesOf(live) != ImagesOf(wanted) => $"set {key} back to {ImagesOf(wanted)}",
            _ => $"revert {key}",
        };
}
