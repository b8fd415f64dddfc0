using Dr.Infrastructure.Hosts;

namespace Dr.LiveCluster.Verification;

/// <summary>Tests DNS and a Service from inside a pod that has no tools: the node's own programs run in the pod's network namespace.</summary>
internal static class PodNetworkProbe
{
    // Every node has the sandbox image. containerd lists the one that is really there.
    private const string ImageScript = """
        PATH=$PATH:/var/lib/rancher/rke2/bin
        [ ! -S /run/k3s/containerd/containerd.sock ] || export CONTAINERD_ADDRESS=/run/k3s/containerd/containerd.sock
        { ctr -n k8s.io images ls -q; kubeadm config images list --kubernetes-version "$(kubeadm version -o short)"; } 2>/dev/null |
          grep -E '/[a-z-]*pause:[^@]*$' | head -n 1
        """;

    // The cgroup of a container has the UID of its pod, with dashes or underscores. The mount is private to the command.
    private const string Script = """
        own=$(readlink /proc/self/ns/net); process=
        for file in $(grep -ls -e "$1" -e "$(echo "$1" | tr - _)" /proc/[0-9]*/cgroup); do
          [ "$(readlink "${file%/cgroup}/ns/net")" = "$own" ] || ! grep -qs nameserver "${file%/cgroup}/root/etc/resolv.conf" || process=${file%/cgroup}
        done
        [ -n "$process" ] || { echo "cannot find its process: a sandboxed runtime needs probeImage in the inventory" >&2; exit 1; }
        copy=/run/dr-probe-$$; trap 'rm -f "$copy"' EXIT; cat "$process/root/etc/resolv.conf" >"$copy"
        inside() { nsenter --net="$process/ns/net" "$@"; }
        address=$(inside unshare --mount sh -c 'mount --bind "$0" /etc/resolv.conf && exec timeout 5 getent -s dns ahosts "$1."' "$copy" "$2" | head -n 1 | cut -d' ' -f1)
        [ -n "$address" ] || { echo "cannot resolve $2" >&2; exit 1; }
        inside timeout 3 bash -c ': </dev/tcp/$0/443' "$address" 2>/dev/null || { echo "cannot reach $2 at $address" >&2; exit 1; }
        """;

    /// <returns>Empty if the machine names none.</returns>
    public static async Task<string> FindImageAsync(IHost host, CancellationToken cancellationToken) =>
        (await host.RequireAsync("find the pause image", HostCommand.Shell(ImageScript), cancellationToken)).Trim();

    /// <returns>The problem; null if there is none.</returns>
    public static async Task<string?> RunAsync(
        IHost host,
        string podUid,
        string service,
        CancellationToken cancellationToken
    ) =>
        await host.RunAsync(HostCommand.Shell(Script, podUid, service), cancellationToken)
            is { Succeeded: false } result
            ? result.LastLine
            : null;
}
