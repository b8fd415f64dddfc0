using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.LiveCluster.Workloads;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Records for <see cref="WaitAction"/> which workloads the run writes, and which pods run before it replaces any files.</summary>
internal sealed class WorkloadsAction(TargetCluster target) : IStepAction
{
    public string Name => ObjectsSteps.Workloads;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var staged = StagedObjects.Open(context.Folder);
        var types = Workload.Types.Append(ApiTypes.Pods).Select(type => type.Name).ToList();
        var written = staged
            .Objects.Where(item => types.Contains(item.Name.Type.Name) && !item.IsKept(target.Inventory))
            .ExceptBy(context.Plan.RequiredObjects.Selection?.Stopped ?? [], item => $"{item.Name}")
            .ToDictionary(item => $"{item.Name}", item => Workload.NameOf(item.Name));
        var defaults = staged.Objects.Count(item =>
            !item.WasThere
            && RestoreRules.IsEveryClusters(item.Name)
            && RestoreRules.IsUntouched(item.Name, staged.Read(item))
        );
        return StepOutcome.With(
            HumanText.Count(written.Count, "workload"),
            new ListedWorkloads(written, await ReadRunningAsync(context, cancellationToken)) { Defaults = defaults },
            []
        );
    }

    // The plan of the files has listed all pods already, so the account may do that.
    public async Task<List<string>> ReadRunningAsync(StepContext context, CancellationToken cancellationToken)
    {
        var claims = context.Plan.Claims?.Where(claim => claim.HasFiles).Select(claim => claim.Name).ToHashSet() ?? [];
        var running = new List<string>();
        using var client = await target.ConnectAsync(cancellationToken);
        foreach (var space in claims.Select(claim => ClaimName.Of(claim).Namespace).Distinct())
        {
            var pods = await new ObjectList(client, ApiTypes.Pods, space).SelectAsync(
                pod =>
                    pod.TextAt("status", "phase") == "Running" && ClaimUse.Any(pod, claims)
                        ? pod.TextAt("metadata", "uid")
                        : null,
                cancellationToken
            );
            running.AddRange(pods.OfType<string>());
        }

        return running;
    }
}

/// <param name="Written">By <see cref="ObjectName"/>: the <see cref="Workload.Name"/>.</param>
/// <param name="EarlierPods">The UIDs of the pods that were running with a claim whose files are to be restored.</param>
internal sealed record ListedWorkloads(IReadOnlyDictionary<string, string> Written, IReadOnlyList<string> EarlierPods)
{
    /// <summary>How many objects the run writes just as the cluster creates them, such as the service account <c>default</c>.</summary>
    public int Defaults { get; init; }
}
