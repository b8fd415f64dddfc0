using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Recovery;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>
/// Finds a static pod that runs etcd on a host where Dr would write a systemd unit. The two would compete for the ports, and the pod would
/// start an empty cluster with the real certificates whenever the unit stops.
/// </summary>
internal static class StaticPodConflict
{
    // The kubelet reads every file of its manifest folder, whatever the extension. Only etcd has this flag or RKE2's file name.
    private const string Script = """
        configured=$(sed -n 's/^staticPodPath: *//p' /var/lib/kubelet/config.yaml 2>/dev/null | tr -d "\"'")
        for folder in /etc/kubernetes/manifests /var/lib/rancher/rke2/agent/pod-manifests $configured; do
          grep -lsE -e '--listen-peer-urls|--initial-advertise-peer-urls|image"?: *"?([^ ]*[/-])?etcd([:@"]|$)' "$folder"/*
        done
        exit 0
        """;

    /// <summary>Null if there is none.</summary>
    public static async Task<Finding?> FindAsync(IHost host, HostEntry entry, CancellationToken cancellationToken)
    {
        // why: a local host is a folder with its own address, and this machine may well be a control plane
        if (entry.Kind == HostEntry.Local)
        {
            return null;
        }

        var found = await host.RequireAsync("look for static pods", HostCommand.Shell(Script), cancellationToken);
        return found.Split('\n')[0] is { Length: > 0 } manifest
            ? new Finding(
                Severity.Critical,
                Codes.Etcd.StaticPod,
                entry.Name,
                $"{manifest} on {entry.Name} runs etcd as a static pod, and the inventory describes etcd as a systemd unit",
                "for a kubeadm cluster, write the inventory with `dr-restore inventory`; for RKE2, follow runbooks/rke2-or-k3s-lost.md; otherwise move that manifest away"
            )
            : null;
    }
}
