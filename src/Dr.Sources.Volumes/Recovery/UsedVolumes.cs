using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Checks whether the volumes that pods use still hold files. A restore leaves them as they are, also if they were emptied.</summary>
internal sealed class UsedVolumes(VolumeTools tools, Inventory inventory, ClusterStorage cluster)
{
    /// <returns>The claims whose volume holds files, or had none in the point either.</returns>
    public async Task<List<string>> FindWithFilesAsync(
        IEnumerable<(PlannedClaim Claim, VolumeSnapshot Snapshot)> claims,
        CancellationToken cancellationToken
    )
    {
        var found = new List<string>();
        var byNode =
            from pair in claims
            where pair.Claim is { Binding: ClaimBinding.Exists, Content: not null }
            let node = cluster
                .Pods.FirstOrDefault(pod => pod.Node is not null && pod.Claims.Contains(pair.Claim.Name))
                ?.Node
            where node is not null && cluster.Nodes.ContainsKey(node)
            group pair by node;
        foreach (var node in byNode)
        {
            found.AddRange(node.Where(pair => pair.Snapshot.Files == 0).Select(pair => pair.Claim.Name));
            found.AddRange(await ReadAsync(node.Key, node.Select(pair => pair.Claim), cancellationToken));
        }

        return found;
    }

    private async Task<List<string>> ReadAsync(
        string node,
        IEnumerable<PlannedClaim> claims,
        CancellationToken cancellationToken
    )
    {
        var found = new List<string>();
        try
        {
            if (await ConnectAsync(node, cancellationToken) is not { } host)
            {
                return found;
            }

            var mounts = await KubeletMounts.ReadAsync(host, null, cancellationToken);
            foreach (var claim in claims)
            {
                if (
                    mounts.Locate([new ClusterVolume(claim.Content!)]) is [var (_, directory)]
                    && await host.RunAsync(HostCommand.Shell(VolumeScripts.FirstFile, [directory]), cancellationToken)
                        is { ExitCode: 0, Output.Length: > 0 }
                )
                {
                    found.Add(claim.Name);
                }
            }
        }
        catch (DrException exception) when (exception is HostException or SourceUnavailableException)
        {
            // The run writes nothing on this node, so it continues. The rows of these volumes say that they were not checked.
        }

        return found;
    }

    private async Task<IHost?> ConnectAsync(string node, CancellationToken cancellationToken) =>
        inventory.Hosts.Any(host => host.Name == node) ? HostSet.Of(inventory, tools.Clock)[node]
        : inventory.RequiredVolumes.Login is { } login
            ? tools.Connect(node, await login.FindAsync(node, cluster, tools.Connect, cancellationToken))
        : null;
}
