using Dr.Recovery;

namespace Dr.LiveCluster.Verification;

/// <summary>The state of a rebuilt cluster at the end of a run.</summary>
/// <param name="ControlPlanePods">API servers, controller managers, schedulers and etcd members.</param>
/// <param name="Nodes">A node counts as ready only with a fresh heartbeat.</param>
/// <param name="Workloads">Deployments, StatefulSets and DaemonSets that were ready at backup time.</param>
/// <param name="Secrets">How many the API server read; null if it could not read them.</param>
/// <param name="Probe">Whether a new pod resolved a Service and reached it.</param>
/// <param name="VolumesNotRestored">Names of PersistentVolumes.</param>
public sealed record ClusterObservation(
    ReadyCount ControlPlanePods,
    ReadyCount Nodes,
    ReadyCount Workloads,
    int? Secrets,
    ProbeResult Probe,
    IReadOnlyList<string> VolumesNotRestored
)
{
    /// <summary>The ready nodes whose kubelet the API server reaches, as for <c>kubectl logs</c>. Null in a run of an earlier release.</summary>
    public ReadyCount? Kubelets { get; init; }

    public IEnumerable<(string, string)> ToLines() =>
        [
            .. ControlPlanePods.Total == 0 ? [] : new[] { ("control plane", $"{ControlPlanePods} pods ready") },
            ("nodes", $"{Nodes} ready, with a fresh heartbeat"),
            .. Kubelets is { } kubelets ? new[] { ("kubelets", $"{kubelets} reached by the API server") } : [],
            ("workloads", $"{Workloads} ready"),
            ("Secrets", Secrets is { } secrets ? $"{secrets} read" : "NOT readable"),
            (
                "probe",
                Probe switch
                {
                    ProbeResult.Passed => "a new pod resolved a Service and reached it",
                    ProbeResult.Failed => "FAILED: see the findings",
                    _ => "NOT checked: see the findings",
                }
            ),
            .. VolumesNotRestored.Count == 0 ? [] : new[] { ("volumes NOT restored", $"{VolumesNotRestored.Count}") },
        ];

    public IEnumerable<string> ToChecks() =>
        [
            $"{Nodes.Ready} of {Nodes.Total} nodes and {Workloads.Ready} of {Workloads.Total} workloads ready",
            .. Probe == ProbeResult.Passed ? ["a new pod reached a Service"] : Array.Empty<string>(),
        ];

    public IEnumerable<RestoreItem> ToRows(string part) =>
        [
            new RestoreItem(part, part)
                .Require(
                    ControlPlanePods.Ready == ControlPlanePods.Total,
                    $"{ControlPlanePods} control plane pods are ready"
                )
                .Require(Secrets is not null, "the API server cannot read the Secrets")
                .Require(Probe != ProbeResult.Failed, "a new pod did not reach a Service")
                .AtBest(
                    Probe == ProbeResult.NotChecked ? ItemState.NotChecked : ItemState.Reached,
                    "no pod tested the network"
                ),
            new RestoreItem(part, "nodes")
                .Require(Nodes.Ready == Nodes.Total, $"{Nodes} are ready")
                .Require(Kubelets?.Ready == Kubelets?.Total, $"the API server reaches {Kubelets} kubelets"),
            new RestoreItem(part, "workloads")
                .Require(Workloads.Ready == Workloads.Total, $"{Workloads} are ready")
                .Require(VolumesNotRestored.Count == 0, "the data of some volumes was not restored"),
        ];
}

public sealed record ReadyCount(int Ready, int Total)
{
    public override string ToString() => $"{Ready}/{Total}";
}

public enum ProbeResult
{
    NotChecked,
    Passed,
    Failed,
}
