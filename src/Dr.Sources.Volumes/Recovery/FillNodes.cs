using System.Collections.Concurrent;
using Dr.Infrastructure.Hosts;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>The nodes on which a helper pod may run: those that Dr can log in to.</summary>
internal sealed class FillNodes(
    VolumeTools tools,
    Inventory inventory,
    LocalRestic restic,
    ClusterStorage cluster,
    CancellationToken cancellationToken
)
{
    private readonly ConcurrentDictionary<string, Lazy<Task<NodeRestic>>> _nodes = new();

    /// <summary>Null for all nodes.</summary>
    public IReadOnlyList<string>? Allowed =>
        inventory.RequiredVolumes.Login is null ? [.. inventory.Hosts.Select(host => host.Name)] : null;

    public int Count => cluster.Nodes.Count;

    /// <exception cref="HostException">The node cannot be reached, or cannot run restic.</exception>
    public Task<NodeRestic> OnAsync(string node) => _nodes.GetOrAdd(node, _ => new(() => PrepareAsync(node))).Value;

    /// <exception cref="HostException">No node has one.</exception>
    public async Task<string> FindImageAsync() =>
        inventory.RequiredVolumes.HelperImage
        ?? await PauseImage.FindAsync(cluster, Allowed, async node => (await OnAsync(node)).Host, cancellationToken);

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
