using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.LiveCluster.Nodes;

/// <summary>How the kubelet of one node ran.</summary>
/// <param name="Flags">Of the process, wherever they were set.</param>
/// <param name="Configuration">The file that <c>--config</c> named; empty if there was none.</param>
public sealed record KubeletSettings(IReadOnlyList<Flag> Flags, JsonObject Configuration)
{
    // These identify the machine or describe its runtime, or kubeadm sets them.
    private static readonly string[] s_machineFlags =
    [
        "bootstrap-kubeconfig",
        "cgroup-driver",
        "config",
        "container-runtime-endpoint",
        "hostname-override",
        "kubeconfig",
        "node-ip",
        "pod-infra-container-image",
        "provider-id",
        "register-with-taints",
        "resolv-conf",
    ];

    private static readonly string[] s_machineKeys =
    [
        "apiVersion",
        "kind",
        "cgroupDriver",
        "containerRuntimeEndpoint",
        "providerID",
        "resolvConf",
    ];

    /// <summary>Whether a key of the configuration applies to another machine too.</summary>
    public static bool IsPortable(string key) => !s_machineKeys.Contains(key);

    /// <summary>The flags that apply to another machine too.</summary>
    public IEnumerable<Flag> PortableFlags() => Flags.Where(flag => !s_machineFlags.Contains(flag.Name));

    public string? Flag(string name) => Flags.LastOrDefault(flag => flag.Name == name)?.Value;

    public string? RuntimeEndpoint() =>
        Flag("container-runtime-endpoint") ?? Configuration.TextAt("containerRuntimeEndpoint");

    public string? ClientAuthority() =>
        Flag("client-ca-file") ?? Configuration.TextAt("authentication", "x509", "clientCAFile");
}
