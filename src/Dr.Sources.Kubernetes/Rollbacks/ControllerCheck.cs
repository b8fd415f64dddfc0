using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Finds the controllers that would start the pods of an application during its rollback.</summary>
internal sealed class ControllerCheck(ApiClient client, TypeMatch types, Rollback request, Obstacles obstacles)
{
    private const string Argo = "argoproj.io";

    /// <summary>Whether it defines what Flux or Argo CD deploys. Its stored version would end their suspension.</summary>
    public static bool IsDeployer(ResourceType type) =>
        type
            is { Group: Argo, Kind: "Application" }
                or { Group: "kustomize.toolkit.fluxcd.io" or "helm.toolkit.fluxcd.io" };

    /// <summary>The controller of a pod that is not one of Kubernetes' workloads; null if it has none.</summary>
    public static OwnerReference? OperatorOf(IEnumerable<OwnerReference> owners) =>
        owners.FirstOrDefault(owner => owner is { Controller: true, Group: not ("" or "apps" or "batch") });

    public async Task RunAsync(ApplicationStates states, ApplicationPods pods, CancellationToken cancellationToken)
    {
        // A workload that was deleted would be deployed again too.
        var workloads = states
            .Live.Values.UnionBy(states.Wanted.Values, item => item.Key)
            .Where(item => StopMark.AppliesTo(item.Name.Type))
            .ToList();
        foreach (var deployer in workloads.SelectMany(workload => Reconcilers.DeployersOf(workload.Content)).Distinct())
        {
            Require(await IsSuspendedAsync(deployer, cancellationToken), deployer.Title, deployer.Suspend);
        }

        var operators = workloads
            .Select(workload => OperatorOf(workload.Owners))
            .Concat(pods.Own.Select(pod => OperatorOf(pod.Controllers)));
        foreach (var owner in operators.OfType<OwnerReference>())
        {
            Require(null, $"the operator of {owner.Kind}.{owner.Group}", "scale the operator to 0");
        }

        foreach (var pod in pods.Own.Where(pod => pod.Controllers is [{ Kind: "Node" }]))
        {
            Require(
                false,
                $"the kubelet of {pod.Pod.Key}",
                "move the manifest of that static pod out of the kubelet's directory"
            );
        }

        foreach (var scaler in states.Listed.Where(item => workloads.Exists(workload => Scales(item, workload.Name))))
        {
            CheckScaler(scaler);
        }
    }

    private static bool Scales(ServedObject scaler, ObjectName workload) =>
        scaler.Name.Namespace == workload.Namespace
        && scaler.Content.TextAt("spec", "scaleTargetRef", "name") == workload.Name;

    // An autoscaler leaves a workload with no replicas alone, unless it may scale to 0 itself.
    private void CheckScaler(ServedObject scaler)
    {
        var (name, content) = scaler;
        if (name.Type is { Group: "keda.sh", Kind: "ScaledObject" })
        {
            const string Paused = "autoscaling.keda.sh/paused";
            var isPaused = content.Annotation($"{Paused}-replicas") is { } replicas
                ? replicas == "0"
                : content.Annotation(Paused) == "true";
            Require(
                isPaused,
                scaler.Key,
                $"run `kubectl -n {name.Namespace} annotate --overwrite scaledobject/{name.Name} {Paused}=true {Paused}-replicas-`"
            );
        }
        else if (name.Type.Group == "autoscaling")
        {
            Require((long?)content.At("spec", "minReplicas") != 0, scaler.Key, "set its minReplicas to 1");
        }
    }

    /// <param name="isSuspended">Null if the cluster does not show that.</param>
    private void Require(bool? isSuspended, string controller, string suspend)
    {
        if (isSuspended == false)
        {
            obstacles.Add($"{controller} would start its pods again", suspend);
        }
        else if (isSuspended is null && !request.AreControllersSuspended)
        {
            obstacles.Add($"{controller} may start its pods again", $"{suspend}, and confirm that with --suspended");
        }
    }

    // The controller may run in another cluster.
    private async Task<bool?> IsSuspendedAsync(Deployer deployer, CancellationToken cancellationToken)
    {
        if (types.For(deployer.Group, deployer.Kind) is not { } type)
        {
            return null;
        }

        var specs = await new ObjectList(client, type, deployer.Namespace).SelectAsync(
            content => content.TextAt("metadata", "name") == deployer.Name ? content["spec"] : null,
            cancellationToken
        );
        var found = specs.OfType<JsonNode>().ToList();
        return found.Count == 0
            ? null
            : found.TrueForAll(spec => deployer.Group == Argo ? !Synchronizes(spec) : spec.IsTrueAt("suspend"));
    }

    private static bool Synchronizes(JsonNode spec) =>
        spec.At("syncPolicy", "automated") is { } automated
        && (automated.At("enabled") is null || automated.IsTrueAt("enabled"));
}
