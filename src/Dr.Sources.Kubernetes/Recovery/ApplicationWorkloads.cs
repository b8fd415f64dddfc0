using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Workloads;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Completes the result of a wait with the rest of the application, because a workload that the run has left alone may be down.</summary>
/// <param name="written">Each as a <see cref="Workload.Name"/>.</param>
internal sealed class ApplicationWorkloads(ApiClient client, RestorePlan plan, IReadOnlySet<string> written)
{
    // The selection of a clone names the original.
    private readonly ObjectSelection? _selection = plan.Inventory.RequiredObjects
        is { NamespaceMapping: null or { Count: 0 } } objects
        ? new(objects.Namespaces, objects.Select)
        : null;

    public async Task<WorkloadsObservation> AddAsync(WorkloadsObservation seen, CancellationToken cancellationToken)
    {
        try
        {
            HashSet<string> awaited = [.. seen.Ready, .. seen.NotReady.Select(workload => workload.Name)];
            var all = await ListAsync(awaited, cancellationToken);
            var others = all.Select(workload => workload.Name).Except(awaited).ToHashSet();
            var idle = all.Where(workload => workload.Desired == 0).Select(workload => workload.Name).ToList();
            // A workload that was restored with 0 replicas is not needed, as long as another one runs.
            List<string> stopped = awaited.Union(others).Except(idle).Any() ? [.. idle.Except(written)] : idle;
            return seen with
            {
                Others = others.Count == 0 ? null : await ReadAsync(others, cancellationToken),
                Stopped = stopped.Count == 0 ? null : stopped,
            };
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
        {
            return seen with { Others = new([], []) { NotChecked = exception.Message } };
        }
    }

    private async Task<List<Workload>> ListAsync(HashSet<string> awaited, CancellationToken cancellationToken)
    {
        var spaces = awaited
            .Select(name => name.Split('/')[1])
            .Union(_selection?.Namespaces ?? Enumerable.Empty<string>());
        var found = new List<Workload>();
        foreach (var space in spaces)
        {
            foreach (var type in Workload.Types)
            {
                var listed = await new ObjectList(client, type, space).SelectAsync(
                    content =>
                        (
                            Workload: Workload.Of(type, content),
                            IsSelected: IsSelected(ObjectName.Of(type, content), content)
                        ),
                    cancellationToken
                );
                found.AddRange(
                    listed
                        .Where(pair => pair.IsSelected || awaited.Contains(pair.Workload.Name))
                        .Select(pair => pair.Workload)
                );
            }
        }

        return found;
    }

    private bool IsSelected(ObjectName name, JsonObject content) =>
        plan.Inventory.Rollback is { Release: { } release } rollback
            ? HelmRecord.ReleaseOf(content) == $"{rollback.Namespace}/{release}"
            : plan.Inventory.Rollback?.Claim is null && _selection?.Covers(name, content) == true;

    private async Task<WorkloadsObservation> ReadAsync(HashSet<string> names, CancellationToken cancellationToken)
    {
        var all = await new WorkloadReader(client, names, new HashSet<string>(), [], plan.PlannedAt).ReadAsync(
            cancellationToken
        );
        return new(
            [.. all.Where(workload => workload.Problem is null).Select(workload => workload.Name)],
            [
                .. all.Where(workload => workload.Problem is not null)
                    .Select(workload => new UnreadyWorkload(workload.Name, workload.Problem!)),
            ]
        );
    }
}
