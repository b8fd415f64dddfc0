using Dr.Infrastructure.Hosts;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>What a machine has of the things that kubeadm needs.</summary>
/// <param name="Kubeadm">Its version; null if it is not installed. The same for <paramref name="Kubelet"/>.</param>
/// <param name="Socket">Of the container runtime, preferably that of the captured node; null if none runs.</param>
/// <param name="HasFirewall">Whether iptables works.</param>
/// <param name="IsJoined">Whether the machine is already a node of some cluster.</param>
/// <param name="IsInRehearsal">Whether an earlier rehearsal has isolated it.</param>
/// <param name="Authority">That cluster's <c>ca.crt</c>; empty if there is none.</param>
/// <param name="EndpointAddresses">What the control-plane endpoint resolves to on this machine.</param>
internal sealed record NodeSurvey(
    Version? Kubeadm,
    Version? Kubelet,
    string? Socket,
    bool HasFirewall,
    bool HasEtcdImage,
    bool HasSwap,
    bool IsJoined,
    bool IsInRehearsal,
    string Authority,
    IReadOnlyList<string> EndpointAddresses
)
{
    private static readonly string s_script = EmbeddedScript.Read(typeof(NodeSurvey), "survey-node.sh");

    /// <param name="session">Null if no point was named.</param>
    public static async Task<NodeSurvey> TakeAsync(
        IHost host,
        KubeadmSession? session,
        CancellationToken cancellationToken
    )
    {
        var node = session?.Configuration.NodeOf(session.Inventory.Host(host.Name));
        var files = node?.ControlPlane;
        var endpoint = session?.Endpoint;
        var command = HostCommand.Shell(
            s_script,
            endpoint is { IsAddress: false } ? endpoint.Host : "",
            files is { HasStackedEtcd: true } ? files.Component(StaticPod.Etcd).Image : "",
            files?.Certificate("ca.crt").Path ?? "",
            node?.CapturedSocket ?? ""
        );
        var lines = (await host.RequireAsync("look for kubeadm", command, cancellationToken)).Split('\n', 10);
        return new NodeSurvey(
            VersionIn(lines[0]),
            VersionIn(lines[1]),
            Socket: lines[2].Length > 0 ? lines[2] : null,
            HasFirewall: lines[7].Length > 0,
            HasEtcdImage: lines[3].Length > 0,
            HasSwap: lines[4].Length > 0,
            IsJoined: lines[5].Length > 0,
            IsInRehearsal: lines[8].Length > 0,
            Authority: lines[9],
            endpoint is { IsAddress: true }
                ? [endpoint.Host]
                : lines[6].Split(' ', StringSplitOptions.RemoveEmptyEntries)
        );
    }

    /// <summary>Major and minor of a text such as <c>Kubernetes v1.34.3</c>.</summary>
    public static Version? VersionIn(string text) =>
        Version.TryParse(string.Join('.', text.Split(' ')[^1].TrimStart('v').Split('.').Take(2)), out var version)
            ? version
            : null;
}
