using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>The nodes on which a helper pod may run: those that Dr can log in to.</summary>
internal sealed partial class FillNodes(
    VolumeTools tools,
    Inventory inventory,
    LocalRestic restic,
    ClusterStorage cluster,
    CancellationToken cancellationToken
)
{
    private const string ImageScript = """
        PATH=$PATH:/var/lib/rancher/rke2/bin
        [ ! -S /run/k3s/containerd/containerd.sock ] || export CONTAINERD_ADDRESS=/run/k3s/containerd/containerd.sock
        ctr -n k8s.io images ls -q || docker images --format '{{.Repository}}:{{.Tag}}' || crictl images | sed -E 's/ +/:/; s/ .*//'
        """;

    private readonly ConcurrentDictionary<string, Lazy<Task<NodeRestic>>> _nodes = new();

    /// <summary>Null for all nodes.</summary>
    public IReadOnlyList<string>? Allowed =>
        inventory.RequiredVolumes.Login is null ? [.. inventory.Hosts.Select(host => host.Name)] : null;

    public int Count => cluster.Nodes.Count;

    /// <summary>The node that had the volume, or its replacement. A volume that is tied to a node is then where the workload was.</summary>
    public JsonObject? PreferredFor(VolumeSnapshot snapshot) =>
        cluster.Nodes.GetValueOrDefault(
            inventory.RequiredVolumes.Nodes.GetValueOrDefault(snapshot.Node, snapshot.Node)
        );

    /// <exception cref="HostException">The node cannot be reached, or cannot run restic.</exception>
    public Task<NodeRestic> OnAsync(string node) => _nodes.GetOrAdd(node, _ => new(() => PrepareAsync(node))).Value;

    /// <summary>Every node has the image of the pod sandbox. A node's status lists only its 50 largest images.</summary>
    /// <exception cref="DrException">No node names one.</exception>
    public async Task<string> FindImageAsync()
    {
        var ready = cluster
            .Nodes.Where(node => ClusterStorage.IsReady(node.Value) && Allowed?.Contains(node.Key) != false)
            .ToList();
        var image =
            inventory.RequiredVolumes.HelperImage
            ?? ready
                .SelectMany(node => node.Value.ListAt("status", "images"))
                .SelectMany(item => item.ListAt("names"))
                .Select(name => $"{name}")
                .FirstOrDefault(PauseImage().IsMatch);
        // Nodes that have just joined are not ready yet.
        var first = ready.Select(node => node.Key).Concat(cluster.Nodes.Keys.Intersect(Allowed ?? [])).FirstOrDefault();
        if (image is null && first is not null)
        {
            var listed = await (await OnAsync(first)).Host.RunAsync(HostCommand.Shell(ImageScript), cancellationToken);
            image = listed.Output.Split('\n').FirstOrDefault(PauseImage().IsMatch);
        }

        return image
            ?? throw new DrException(
                ErrorCode.Failed,
                $"cannot start a helper pod: {(first is null ? "Dr can log in to no node of the cluster" : $"{first} has no pause image")}",
                first is null
                    ? "list the nodes under hosts in the inventory, by their names in the cluster"
                    : "set volumes.helperImage to an image that keeps running without arguments"
            );
    }

    [GeneratedRegex("/[a-z-]*pause:[^@]*$")]
    private static partial Regex PauseImage();

    private async Task<NodeRestic> PrepareAsync(string name)
    {
        var login = inventory.RequiredVolumes.Login;
        var node =
            inventory.Hosts.FirstOrDefault(host => host.Name == name) is { } entry
                ? new NodeRestic(HostSet.Of(inventory, tools.Clock)[name], entry.Directory, restic, tools.Random)
            : cluster.Nodes.ContainsKey(name)
                ? new NodeRestic(
                    tools.Connect(name, await login!.FindAsync(name, cluster, tools.Connect, cancellationToken)),
                    login.Directory,
                    restic,
                    tools.Random
                )
            : throw new HostException(
                $"cannot log in to {name}: it has joined the cluster during this step",
                "resume the run"
            );
        await node.InstallAsync(cancellationToken);
        return node;
    }
}
