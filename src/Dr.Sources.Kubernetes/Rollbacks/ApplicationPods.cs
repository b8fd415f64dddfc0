using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Workloads;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>A pod that runs or is about to.</summary>
/// <param name="Controllers">Its controller, and that of its ReplicaSet or Job.</param>
internal sealed record ActivePod(ServedObject Pod, IReadOnlyList<OwnerReference> Controllers);

/// <summary>What runs in the namespaces of an application.</summary>
/// <param name="Others">The pods that do not belong to it.</param>
/// <param name="Sources">Its ReplicaSets and Jobs that may still create pods.</param>
internal sealed record ApplicationPods(
    IReadOnlyList<ActivePod> Own,
    IReadOnlyList<ServedObject> Others,
    IReadOnlyList<ServedObject> Sources
)
{
    /// <param name="owners">See <see cref="RollbackChanges.PodOwners"/>.</param>
    public static async Task<ApplicationPods> ReadAsync(
        ApiClient client,
        Rollback request,
        IReadOnlyList<string> owners,
        CancellationToken cancellationToken
    )
    {
        var all = new List<ServedObject>();
        foreach (var space in owners.Select(owner => owner.Split('/')[1]).Append(request.Namespace).Distinct())
        {
            // Pods come last, so that none is missed that a source has just created.
            foreach (var type in new[] { ApiTypes.ReplicaSets, ApiTypes.Jobs, ApiTypes.Pods })
            {
                all.AddRange(
                    await new ObjectList(client, type, space).SelectAsync(
                        content => new ServedObject(ObjectName.Of(type, content), content),
                        cancellationToken
                    )
                );
            }
        }

        var byUid = all.ToDictionary(item => item.Uid);
        var active = all.Where(item => !item.IsHelper && IsActive(item))
            .ToLookup(item => (item.Name.Type == ApiTypes.Pods, IsOwn(item)));
        return new(
            [.. active[(true, true)].Select(pod => new ActivePod(pod, ControllersOf(pod)))],
            [.. active[(true, false)]],
            [.. active[(false, true)]]
        );

        List<OwnerReference> ControllersOf(ServedObject item)
        {
            var direct = item.Owners.Where(owner => owner.Controller).ToList();
            return
            [
                .. direct,
                .. direct
                    .SelectMany(owner => byUid.GetValueOrDefault(owner.Uid)?.Owners ?? [])
                    .Where(owner => owner.Controller),
            ];
        }

        bool IsOwn(ServedObject item) =>
            (request.IsOfNamespace && item.Name.Namespace == request.Namespace)
            || owners.Contains(Workload.NameOf(item.Name))
            || ControllersOf(item).Exists(owner => owners.Contains($"{owner.Kind}/{item.Name.Namespace}/{owner.Name}"));
    }

    public List<ImageRun> ImagesAt(DateTimeOffset now) =>
        ImageRun.Merge(Own.SelectMany(pod => ImageRun.In(pod.Pod.Content, now)));

    /// <summary>Whether it is a pod or a Job that has not finished. Such an object is stopped by its deletion.</summary>
    public static bool IsUnfinished(ServedObject item) =>
        (item.Name.Type == ApiTypes.Pods || item.Name.Type == ApiTypes.Jobs)
        && !IndexEntry.IsFinished(item.Name.Type, item.Content);

    /// <summary>Whether its controller has yet to process its last change.</summary>
    public static bool IsBehind(JsonObject? workload) =>
        (long?)workload.At("status", "observedGeneration") < (long?)workload.At("metadata", "generation");

    private static bool IsActive(ServedObject item) =>
        item.Name.Type == ApiTypes.ReplicaSets
            ? (long?)item.Content.At("spec", "replicas") > 0 || IsBehind(item.Content)
            : IsUnfinished(item);
}
