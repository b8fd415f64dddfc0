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

    private static readonly string s_script = EmbeddedScript.Read(typeof(PodNetworkProbe), "probe-pod-network.sh");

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
        await host.RunAsync(HostCommand.Shell(s_script, podUid, service), cancellationToken)
            is { Succeeded: false } result
            ? result.LastLine
            : null;
}
