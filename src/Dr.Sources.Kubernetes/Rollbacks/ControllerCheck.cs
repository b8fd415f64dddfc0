using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Finds the operators, autoscalers and kubelets that would start the pods of an application during its rollback. Pure.</summary>
internal sealed class ControllerCheck(Rollback request, Obstacles obstacles)
{
    /// <summary>The controller of a pod that is not one of Kubernetes' workloads; null if it has none.</summary>
    public static OwnerReference? OperatorOf(IEnumerable<OwnerReference> owners) =>
        owners.FirstOrDefault(owner => owner is { Controller: true, Group: not ("" or "apps" or "batch") });

    public void Run(ApplicationStates states, ApplicationPods pods)
    {
        // A workload that was deleted would be created again too.
        var workloads = states
            .Live.Values.UnionBy(states.Wanted.Values, item => item.Key)
            .Where(item => StopMark.AppliesTo(item.Name.Type))
            .ToList();
        workloads.ForEach(workload => CheckOperator(workload, OperatorOf(workload.Owners)));
        foreach (var (pod, controllers) in pods.Own)
        {
            CheckOperator(pod, OperatorOf(controllers));
            if (controllers is [{ Kind: "Node" }])
            {
                Require(
                    false,
                    $"the kubelet of {pod.Key}",
                    "move the manifest of that static pod out of the kubelet's directory"
                );
            }
        }

        foreach (var scaler in states.Listed.Where(item => workloads.Exists(workload => Scales(item, workload.Name))))
        {
            CheckScaler(scaler);
        }
    }

    private static bool Scales(ServedObject scaler, ObjectName workload) =>
        scaler.Name.Namespace == workload.Namespace
        && scaler.Content.TextAt("spec", "scaleTargetRef", "name") == workload.Name;

    private void CheckOperator(ServedObject item, OwnerReference? owner)
    {
        if (owner is { Group: Hibernation.Group })
        {
            var isStopped = request.AreControllersSuspended || (long?)item.Content.At("spec", "replicas") == 0;
            Require(
                isStopped,
                $"the CloudNativePG {owner.Kind} {owner.Name}",
                Hibernation.HintFor(item.Name.Namespace, owner)
            );
        }
        else if (owner is not null)
        {
            obstacles.AddUnlessSuspended(
                $"the operator of {owner.Kind}.{owner.Group} may start its pods again",
                "scale the operator to 0"
            );
        }
    }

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

    private void Require(bool isSuspended, string controller, string suspend)
    {
        if (!isSuspended)
        {
            obstacles.Add($"{controller} would start its pods again", suspend);
        }
    }
}
