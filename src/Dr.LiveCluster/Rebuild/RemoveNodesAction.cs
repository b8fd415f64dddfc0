using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.LiveCluster.Nodes;
using Dr.LiveCluster.Workloads;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.LiveCluster.Rebuild;

/// <summary>Deletes the nodes that were lost, their pods and the stale DNS pods, so that controllers create the pods elsewhere.</summary>
public sealed class RemoveNodesAction(string name, IRebuiltCluster cluster) : IStepAction
{
    private const string KubeletScript = """timeout 5 bash -c ': </dev/tcp/$0/10250' "$1" """;
    private const string ReportName = "removed-nodes.json";

    public string Name => name;

    // A worker that was kept may have been shut down since.
    public bool RerunOnResume => true;

    /// <summary>The nodes that may be lost: those that are not in the inventory. A replacement considers only the nodes that it replaces.</summary>
    public static IReadOnlyList<ClusterNode> Candidates(
        IRebuiltCluster cluster,
        RestorePlan plan,
        IReadOnlyList<ClusterNode> nodes
    ) => [.. nodes.Where(node => cluster.IsAbsent(node.Name) && cluster.Concerns(plan, node.Name))];

    /// <summary>A finding for a pod of a lost node that no controller recreates; null for any other.</summary>
    public static Finding? LostPod(JsonObject pod) =>
        PodState.Of(pod) is { Owner: null, IsEnding: false } state
        && pod.Annotation("kubernetes.io/config.mirror") is null
            ? new Finding(
                Severity.Warning,
                Codes.Kubeadm.PodLost,
                $"{state.Namespace}/{state.Name}",
                $"the pod {state.Namespace}/{state.Name} was deleted with the node {state.Node}, and no controller recreates it",
                "create it again if it is needed; `dr-restore ls POINT objects` lists the exported objects"
            )
            : null;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var api = await cluster.ConnectAsync(context, cancellationToken);
        var registered = await api.ListAsync(ApiTypes.Nodes, ClusterNode.Of, cancellationToken);
        var candidates = Candidates(cluster, context.Plan, registered);
        var dropped = cluster.LaterNodes(context).Except(registered.Select(node => node.Name));
        await RemoveAsync(api, context, [.. candidates.Where(node => node.IsControlPlane)], cancellationToken);
        // why: workers often survive the loss of the control plane, and reconnect by themselves
        var workers = candidates.Where(node => !node.IsControlPlane).ToList();
        var alive = await new Poll(api.Clock, Heartbeats.Grace).UntilAsync(
            () => Heartbeats.ReadAsync(api, context.Plan, cancellationToken),
            nodes => workers.TrueForAll(node => nodes.Contains(node.Name)),
            cancellationToken
        );
        var silent = workers.FindAll(node => !alive.Contains(node.Name));
        var isRunning = await Task.WhenAll(silent.Select(node => IsRunningAsync(context, node, cancellationToken)));
        var running = silent.Where((_, index) => isRunning[index]).ToList();
        var lost = silent.Except(running).ToList();
        var removed = await RemoveAsync(api, context, lost, cancellationToken);
        // why here: the scheduler must not put the new pods on a lost node
        await StaleDnsPods.DeleteAsync(api, context.Plan, cluster.Expect(context), cancellationToken);
        var survivors = workers.Except(lost).Select(node => node.Name).ToList();
        return StepOutcome.With(
            string.Join(
                ", ",
                removed
                    .Where(finding => finding.Code == Codes.Kubeadm.NodeRemoved)
                    .Select(finding => finding.Subject)
                    .DefaultIfEmpty("none")
            ) + (survivors.Count == 0 ? "" : $"; still running: {string.Join(", ", survivors)}"),
            new { ExpectedCluster = cluster.Expect(context) with { ReadyTimeout = cluster.ReadyTimeout } },
            [.. removed, .. running.Select(Disconnected), .. dropped.Select(Dropped)]
        );
    }

    // A rehearsal must not contact the real nodes. A machine of the inventory may have taken the address over.
    private async Task<bool> IsRunningAsync(
        StepContext context,
        ClusterNode node,
        CancellationToken cancellationToken
    ) =>
        !context.Plan.Kind.IsIsolated
        && node.Address is { } address
        && context.Plan.Inventory.Hosts.All(host => host.Address != address)
        && (
            await cluster.ControlPlane(context).RunAsync(HostCommand.Shell(KubeletScript, address), cancellationToken)
        ).Succeeded;

    /// <returns>The findings for everything that this run has removed, also in earlier processes.</returns>
    private async Task<IReadOnlyList<Finding>> RemoveAsync(
        ApiClient api,
        StepContext context,
        IReadOnlyList<ClusterNode> nodes,
        CancellationToken cancellationToken
    )
    {
        var file = Path.Combine(context.Folder, ReportName);
        var pods = new List<JsonObject>();
        var findings = (context.Before?.Findings ?? [])
            .Where(finding => finding.Code != Codes.Kubeadm.NodeDisconnected)
            .ToList();
        findings.AddRange(
            File.Exists(file)
                ? JsonSerializer.Deserialize<List<Finding>>(
                    await File.ReadAllBytesAsync(file, cancellationToken),
                    DrJson.Options
                )!
                : []
        );
        foreach (var node in nodes)
        {
            findings.Add(Removed(node, node.IsControlPlane && await IsRunningAsync(context, node, cancellationToken)));
            pods.AddRange(
                (
                    await api.ListPodsAsync(null, ("fieldSelector", $"spec.nodeName={node.Name}"), cancellationToken)
                ).OfType<JsonObject>()
            );
        }

        findings =
        [
            .. findings
                .Concat(pods.Select(LostPod).OfType<Finding>())
                .DistinctBy(finding => (finding.Code, finding.Subject)),
        ];
        // Recorded first: after a kill, the cluster no longer shows what was deleted.
        await File.WriteAllBytesAsync($"{file}.new", DrJson.ToBytes(findings), cancellationToken);
        File.Move($"{file}.new", file, overwrite: true);
        foreach (var node in nodes)
        {
            // why the nodes first: the scheduler must not put the new pods there
            await api.DeleteAsync(new ObjectName(ApiTypes.Nodes, null, node.Name), cancellationToken);
        }

        foreach (var node in nodes)
        {
            // why: Kubernetes deletes them only after a minute, and a StatefulSet waits for that
            await Parallel.ForEachAsync(
                await api.ListPodsAsync(null, ("fieldSelector", $"spec.nodeName={node.Name}"), cancellationToken),
                cancellationToken,
                async (pod, stop) => await api.DeleteAsync(ObjectName.Of(ApiTypes.Pods, pod!.AsObject()), stop)
            );
        }

        return findings;
    }

    private Finding Removed(ClusterNode node, bool isRunning) =>
        new(
            isRunning ? Severity.Warning : Severity.Notice,
            Codes.Kubeadm.NodeRemoved,
            node.Name,
            $"the node {node.Name} ({node.Address}) and its pods were deleted"
                + (isRunning ? ", although its kubelet is running" : ""),
            "if that machine is running or starts again, so do its containers: "
                + (
                    node.IsControlPlane
                        ? "copy its etcd data, which may be newer than the point, and then "
                        : $"{cluster.Advice.Reconnect}, or "
                )
                + cluster.Advice.Retire
        );

    private Finding Dropped(string node) =>
        new(
            Severity.Warning,
            Codes.Kubeadm.NodeDisconnected,
            node,
            $"{node} joined after the point, so the restored cluster does not have it; its containers may still be running",
            $"restart its kubelet, which registers the node again, and resume the run; or {cluster.Advice.Retire}"
        );

    private Finding Disconnected(ClusterNode node) =>
        new(
            Severity.Critical,
            Codes.Kubeadm.NodeDisconnected,
            node.Name,
            $"the kubelet of {node.Name} ({node.Address}) is running, but sends no heartbeat; the node and its pods were kept",
            $"{cluster.Advice.Reconnect}, or shut the machine down; then resume the run"
        );
}
