using System.Collections.Concurrent;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Nodes;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>The nodes of the target cluster that Dr can log in to. A helper pod may run only on those.</summary>
internal sealed class TargetNodes(
    VolumeTools tools,
    Inventory inventory,
    ClusterStorage cluster,
    CancellationToken cancellationToken
)
{
    private readonly ConcurrentDictionary<string, Lazy<Task<(IHost Host, string Folder)>>> _nodes = new();
    private readonly ConcurrentDictionary<string, Lazy<Task>> _restics = new();
    private readonly ConcurrentDictionary<string, Lazy<Task<NodeProgram>>> _programs = new();

    /// <summary>Null for all nodes.</summary>
    public IReadOnlyList<string>? Allowed =>
        inventory.RequiredVolumes.Login is null ? [.. inventory.Hosts.Select(host => host.Name)] : null;

    public int Count => cluster.Nodes.Count;

    /// <exception cref="HostException">The node cannot be reached, or cannot run restic.</exception>
    public async Task<NodeRestic> OnAsync(string node, LocalRestic repository)
    {
        var (host, folder) = await OnAsync(node);
        await _restics
            .GetOrAdd(node, _ => new(() => ResticInstallation.RunAsync(tools, host, folder, cancellationToken)))
            .Value;
        return new NodeRestic(host, folder, repository, tools.Random);
    }

    /// <exception cref="HostException">The node cannot be reached, or cannot run it.</exception>
    public async Task<NodeProgram> InstallNodeProgramAsync(string node)
    {
        var (host, folder) = await OnAsync(node);
        return await _programs
            .GetOrAdd(node, _ => new(() => NodeProgram.InstallAsync(host, folder, cancellationToken)))
            .Value;
    }

    /// <exception cref="HostException">No node has one.</exception>
    public async Task<string> FindImageAsync() =>
        inventory.RequiredVolumes.HelperImage
        ?? await PauseImage.FindAsync(cluster, Allowed, async node => (await OnAsync(node)).Host, cancellationToken);

    /// <summary>Where the files of a volume are now.</summary>
    /// <returns>Null unless a pod has it mounted.</returns>
    public async Task<(IHost Host, string Path)?> FindMountAsync(string claim)
    {
        var volume = cluster.Volumes.FirstOrDefault(volume => volume.Claim == claim);
        foreach (var node in volume is null ? [] : cluster.NodesUsing(volume))
        {
            var (host, _) = await OnAsync(node);
            if ((await KubeletMounts.ReadAsync(host, null, cancellationToken)).Find(volume!.Volume, null) is { } path)
            {
                return (host, path);
            }
        }

        return null;
    }

    private Task<(IHost Host, string Folder)> OnAsync(string node) =>
        _nodes.GetOrAdd(node, _ => new(() => LogInAsync(node))).Value;

    private async Task<(IHost, string)> LogInAsync(string name)
    {
        if (inventory.Hosts.FirstOrDefault(host => host.Name == name) is { } entry)
        {
            return (HostSet.Of(inventory, tools.Clock)[name], entry.Directory);
        }

        if (inventory.RequiredVolumes.Login is not { } login || !cluster.Nodes.ContainsKey(name))
        {
            throw new HostException(
                $"cannot log in to {name}: it was not in the cluster when this step began",
                "resume the run"
            );
        }

        var access = await login.FindAsync(name, cluster, tools.Connect, cancellationToken);
        if (inventory.RequiredVolumes.IsElsewhere)
        {
            // dr.yaml or the SSH configuration may lead to the node of that name in the captured cluster.
            var only = inventory with
            {
                Hosts =
                [
                    new(name, cluster.AddressOf(name), HostEntry.OverSsh, login.Directory) { Roles = [], Ssh = access },
                ],
            };
            await HostIdentity.RefuseOthersAsync(HostSet.Of(only, tools.Clock), only, cancellationToken);
        }

        return (tools.Connect(name, access), login.Directory);
    }
}
