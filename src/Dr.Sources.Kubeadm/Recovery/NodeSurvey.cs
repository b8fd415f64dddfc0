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
    private const string Script = """
        echo "$(kubeadm version -o short 2>/dev/null)"
        echo "$(kubelet --version 2>/dev/null)"
        echo "$(for socket in "$4" /run/containerd/containerd.sock /run/crio/crio.sock /run/cri-dockerd.sock; do [ ! -S "$socket" ] || echo "$socket"; done | head -n 1)"
        echo "$([ -z "$2" ] || ctr -n k8s.io images ls -q 2>/dev/null | grep -xF -- "$2")"
        echo "$(sed -n 2p /proc/swaps 2>/dev/null)"
        echo "$(ls /etc/kubernetes/kubelet.conf 2>/dev/null)"
        echo $([ -z "$1" ] || getent ahosts "$1" | cut -d' ' -f1 | sort -u)
        echo "$(iptables -w -t mangle -S POSTROUTING 2>/dev/null | head -n 1)"
        echo "$(ls /etc/systemd/system/dr-rehearsal.service 2>/dev/null)"
        cat "$3" 2>/dev/null || cat /etc/kubernetes/pki/ca.crt 2>/dev/null || :
        """;

    /// <param name="session">Null if no point was named.</param>
    public static async Task<NodeSurvey> TakeAsync(
        IHost host,
        KubeadmSession? session,
        CancellationToken cancellationToken
    )
    {
        var node = session?.Configuration.NodeOf(session.Inventory.Host(host.Name));
        var (files, endpoint) = (node?.ControlPlane, session?.Endpoint);
        var command = HostCommand.Shell(
            Script,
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
