using System.Collections.Concurrent;
using Dr.Infrastructure.Hosts;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>The nodes on which a helper pod may run: those that Dr can log in to.</summary>
internal sealed class FillNodes(
    VolumeTools tools,
    Inventory inventory,
    PointRepositories repositories,
    ClusterStorage cluster,
    CancellationToken cancellationToken
)
{
    private readonly ConcurrentDictionary<string, Lazy<Task<(IHost Host, string Folder)>>> _nodes = new();

    /// <summary>Null for all nodes.</summary>
    public IReadOnlyList<string>? Allowed =>
        inventory.RequiredVolumes.Login is null ? [.. inventory.Hosts.Select(host => host.Name)] : null;

    public int Count => cluster.Nodes.Count;

    /// <exception cref="HostException">The node cannot be reached, or cannot run restic.</exception>
    public async Task<NodeRestic> OnAsync(string node, VolumeSnapshot snapshot)
    {
        var (host, folder) = await OnAsync(node);
        return new NodeRestic(host, folder, await repositories.OpenAsync(snapshot), tools.Random);
    }

    /// <exception cref="HostException">No node has one.</exception>
    public async Task<string> FindImageAsync() =>
        inventory.RequiredVolumes.HelperImage
        ?? await PauseImage.FindAsync(cluster, Allowed, async node => (await OnAsync(node)).Host, cancellationToken);

    private Task<(IHost Host, string Folder)> OnAsync(string node) =>
        _nodes.GetOrAdd(node, _ => new(() => PrepareAsync(node))).Value;

    private async Task<(IHost, string)> PrepareAsync(string name)
    {
        var login = inventory.RequiredVolumes.Login;
        var (machine, folder) =
            inventory.Hosts.FirstOrDefault(host => host.Name == name) is { } entry
                ? (HostSet.Of(inventory, tools.Clock)[name], entry.Directory)
            : cluster.Nodes.ContainsKey(name)
                ? (
                    tools.Connect(name, await login!.FindAsync(name, cluster, tools.Connect, cancellationToken)),
                    login.Directory
                )
            : throw new HostException(
                $"cannot log in to {name}: it has joined the cluster during this step",
                "resume the run"
            );
        await ResticInstallation.RunAsync(tools, machine, folder, cancellationToken);
        return (machine, folder);
    }
}
