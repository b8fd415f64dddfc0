using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>What the preflight found on the machines.</summary>
/// <param name="Hosts">Those that were nodes of this cluster before the run. They keep their certificates.</param>
internal sealed record JoinedHosts(IReadOnlyList<string> Hosts)
{
    /// <summary>By host: the socket of its container runtime.</summary>
    public IReadOnlyDictionary<string, string> Sockets { get; init; } = new Dictionary<string, string>();

    /// <summary>The nodes of the running cluster that neither the point nor the inventory has. A rollback drops their Node objects.</summary>
    public IReadOnlyList<string> LaterNodes { get; init; } = [];

    public static bool Include(StepContext context, string host) =>
        context.Facts<JoinedHosts>(KubeadmSteps.Preflight).Hosts.Contains(host);

    /// <summary>Null in a run of an earlier release.</summary>
    public static string? SocketOf(StepContext context, string host) =>
        context.Facts<JoinedHosts>(KubeadmSteps.Preflight).Sockets.GetValueOrDefault(host);
}
