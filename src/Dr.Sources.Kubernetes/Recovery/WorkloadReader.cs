using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Workloads;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Reads the readiness of the workloads that a run wrote, and of those that use a claim whose files it restored.</summary>
/// <param name="written">Each as a <see cref="Workload.Name"/>.</param>
/// <param name="claims">Each as <c>NAMESPACE/CLAIM</c>.</param>
/// <param name="earlierPods">See <see cref="ListedWorkloads.EarlierPods"/>.</param>
/// <param name="since">Older Events are not about this run.</param>
internal sealed class WorkloadReader(
    ApiClient client,
    IReadOnlySet<string> written,
    IReadOnlySet<string> claims,
    IReadOnlyList<string> earlierPods,
    DateTimeOffset since
)
{
    /// <exception cref="ClusterException">Pods or workloads cannot be listed.</exception>
    public async Task<IReadOnlyList<Readiness>> ReadAsync(CancellationToken cancellationToken)
    {
        var spaces = written
            .Select(name => name.Split('/')[1])
            .Union(claims.Select(claim => ClaimName.Of(claim).Namespace));
        var found = new List<Readiness>();
        foreach (var space in spaces)
        {
            found.AddRange(await ReadAsync(space, cancellationToken));
        }

        var absent = written.Except(found.Select(workload => workload.Name));
        return [.. found, .. absent.Select(name => new Readiness(name, "it does not exist"))];
    }

    private async Task<IReadOnlyList<Readiness>> ReadAsync(string space, CancellationToken cancellationToken)
    {
        var workloads = new List<(Workload Workload, bool IsAwaited)>();
        foreach (var type in Workload.Types)
        {
            workloads.AddRange(
                await new ObjectList(client, type, space).SelectAsync(
                    content => WorkloadOf(type, content),
                    cancellationToken
                )
            );
        }

        var pods = await new ObjectList(client, ApiTypes.Pods, space).SelectAsync(PodOf, cancellationToken);
        var owned = pods.Select(pod => pod.State).Where(pod => !pod.IsEnding).ToLookup(pod => pod.Owner);
        var blocked = await ReadBlockedAsync(space, cancellationToken);
        return
        [
            .. from pair in workloads
            let name = pair.Workload.Name
            where pair.IsAwaited
            select Readiness.Of(pair.Workload, [.. owned[name]], blocked.GetValueOrDefault(name)),
            // The pods of an operator stand for themselves, like those without a controller.
            .. from pod in pods
            let name = Workload.NameOf(new ObjectName(ApiTypes.Pods, space, pod.State.Name))
            where
                written.Contains(name)
                || (
                    pod is { UsesClaim: true, State.IsEnding: false }
                    && !workloads.Exists(pair => pair.IsAwaited && pair.Workload.Name == pod.State.Owner)
                )
            select new Readiness(name, pod.HasSucceeded ? null : pod.State.Problem),
        ];
    }

    private (Workload, bool) WorkloadOf(ResourceType type, JsonObject content)
    {
        var workload = Workload.Of(type, content);
        return (
            workload with
            {
                Rollout = Rollouts.ProblemOf(workload, content),
            },
            written.Contains(workload.Name) || ClaimUse.Any(content, claims)
        );
    }

    private (PodState State, bool UsesClaim, bool HasSucceeded) PodOf(JsonObject pod)
    {
        var state = PodState.Of(pod);
        var usesClaim = ClaimUse.Any(pod, claims);
        return (
            usesClaim && earlierPods.Contains(state.Uid)
                ? state with
                {
                    Problem = "it started before its files were restored, and must be deleted to get them",
                }
                : state,
            usesClaim,
            pod.TextAt("status", "phase") == "Succeeded"
        );
    }

    private async Task<IReadOnlyDictionary<string, string>> ReadBlockedAsync(
        string space,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await BlockedWorkloads.ReadAsync(client, space, since, cancellationToken);
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
        {
            // Events only add a reason.
            return new Dictionary<string, string>();
        }
    }
}
