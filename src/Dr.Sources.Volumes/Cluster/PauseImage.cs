using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Volumes.Cluster;

/// <summary>Finds the image of the pod sandbox, which every node has. A node's status lists only its 50 largest images.</summary>
internal static partial class PauseImage
{
    private const string ImageScript = """
        PATH=$PATH:/var/lib/rancher/rke2/bin
        [ ! -S /run/k3s/containerd/containerd.sock ] || export CONTAINERD_ADDRESS=/run/k3s/containerd/containerd.sock
        ctr -n k8s.io images ls -q || docker images --format '{{.Repository}}:{{.Tag}}' || crictl images | sed -E 's/ +/:/; s/ .*//'
        """;

    /// <param name="allowed">The nodes that Dr can log in to; null for all.</param>
    /// <exception cref="HostException">No node names one.</exception>
    public static async Task<string> FindAsync(
        ClusterStorage cluster,
        IReadOnlyList<string>? allowed,
        Func<string, Task<IHost>> connect,
        CancellationToken cancellationToken
    )
    {
        var ready = cluster
            .Nodes.Where(node => ClusterStorage.IsReady(node.Value) && allowed?.Contains(node.Key) != false)
            .ToList();
        var image = ready
            .SelectMany(node => node.Value.ListAt("status", "images"))
            .SelectMany(item => item.ListAt("names"))
            .Select(name => $"{name}")
            .FirstOrDefault(Name().IsMatch);
        // Nodes that have just joined are not ready yet.
        var first = ready.Select(node => node.Key).Concat(cluster.Nodes.Keys.Intersect(allowed ?? [])).FirstOrDefault();
        if (image is null && first is not null)
        {
            var listed = await (await connect(first)).RunAsync(HostCommand.Shell(ImageScript), cancellationToken);
            image = listed.Output.Split('\n').FirstOrDefault(Name().IsMatch);
        }

        return image
            ?? throw new HostException(
                $"cannot start a helper pod: {(first is null ? "Dr can log in to no node of the cluster" : $"{first} has no pause image")}",
                first is null
                    ? "list the nodes under hosts in the inventory, by their names in the cluster"
                    : "set volumes.helperImage to an image that keeps running without arguments"
            );
    }

    [GeneratedRegex("/[a-z-]*pause:[^@]*$")]
    private static partial Regex Name();
}
