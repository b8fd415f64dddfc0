using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Plans the files of the claims that the same run restores, and adds their nodes to the inventory.</summary>
internal sealed class ClaimFiles(VolumeTools tools, TargetApi api)
{
    /// <returns>No plan for volumes if the point has no files of these claims.</returns>
    /// <exception cref="DrException">A node cannot be reached. Its pods would start without their files.</exception>
    public async Task<(RestorePlan, VolumesRestorePlan?)> PlanAsync(
        RestorePlan plan,
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        var inventory = plan.Inventory.RequiredVolumes;
        var claims = plan.Claims!;
        var found = claims
            .Where(claim => !inventory.Exclude.Contains(claim.Captured))
            .Join(
                VolumesFacts.Of(source.Point.Manifest).Snapshots,
                claim => claim.Captured,
                snapshot => snapshot.Name,
                (claim, snapshot) => (Claim: claim, Snapshot: snapshot)
            )
            .ToList();
        if (found.Count == 0)
        {
            return (plan, null);
        }

        var cluster = await api.ReadClusterAsync(cancellationToken);
        var withFiles = inventory.KeepsFiles
            ? await new UsedVolumes(tools, plan.Inventory, cluster).FindWithFilesAsync(found, cancellationToken)
            : [];
        var volumes = ClaimTargets.Plan(
            inventory,
            found,
            cluster,
            withFiles,
            stopsPods: plan.Inventory.Rollback is not null
        );
        await RequireProvisionersAsync(volumes, cluster, cancellationToken);
        var hosts = plan.Inventory.Hosts.ToList();
        foreach (
            var node in volumes.Targets.Select(target => target.Node).Except(hosts.Select(host => host.Name)).ToList()
        )
        {
            hosts.Add(await HostOfAsync(node, inventory, cluster, cancellationToken));
        }

        plan = plan with
        {
            Inventory = plan.Inventory with
            {
                Hosts = hosts,
                Volumes = inventory with { Nodes = plan.NodeNames ?? inventory.Nodes },
            },
            Claims =
            [
                .. claims.Select(claim =>
                    claim with
                    {
                        HasFiles = found.Exists(pair => pair.Claim == claim),
                        IsHeld = IsHeld(claim, volumes),
                    }
                ),
            ],
        };
        return (plan, volumes with { Warnings = [.. FindUnpinned(found, volumes, cluster)] });
    }

    private static bool IsHeld(PlannedClaim claim, VolumesRestorePlan volumes) =>
        volumes.Fills.Any(fill =>
            fill.Claim == claim.Name && fill.Mode is FillMode.NewClaim or FillMode.RetainedStorage
        );

    private static IEnumerable<Finding> FindUnpinned(
        IEnumerable<(PlannedClaim Claim, VolumeSnapshot Snapshot)> found,
        VolumesRestorePlan volumes,
        ClusterStorage cluster
    ) =>
        from pair in found
        where
            pair.Claim is { Binding: ClaimBinding.Create, Content: { } content }
            && new ClusterVolume(content) is { Path: not null, HasAffinity: false }
            && cluster.Nodes.Count > 1
        select Unpinned(
            pair.Snapshot,
            volumes.Targets.FirstOrDefault(target => target.Snapshot == pair.Snapshot)?.Node
        );

    private async Task RequireProvisionersAsync(
        VolumesRestorePlan volumes,
        ClusterStorage cluster,
        CancellationToken cancellationToken
    )
    {
        if (volumes.Fills.Where(fill => fill.IsNew).ToList() is [_, ..] fills)
        {
            using var client = await api.ConnectAsync(cancellationToken);
            var classes = await client.ListAsync(ApiTypes.StorageClasses, item => item, cancellationToken);
            fills.ForEach(fill => FillPlanner.RequireProvisioner(fill, classes, cluster));
        }
    }

    private async Task<HostEntry> HostOfAsync(
        string node,
        VolumesInventory inventory,
        ClusterStorage cluster,
        CancellationToken cancellationToken
    )
    {
        var login =
            inventory.Login
            ?? throw new DrException(
                ErrorCode.Usage,
                $"cannot restore files onto {node}: it is not a host of the inventory",
                $"add {node} under hosts"
            );
        try
        {
            // The claim of the host checks this address, in case dr.yaml leads to a node of another cluster.
            return new HostEntry(node, cluster.AddressOf(node), HostEntry.OverSsh, login.Directory)
            {
                Roles = [],
                Ssh = await login.FindAsync(node, cluster, tools.Connect, cancellationToken),
            };
        }
        catch (HostException exception)
        {
            throw exception.WithHint($"{exception.Hint}; or add --no-files to restore the claims without their files");
        }
    }

    public static Finding Unpinned(VolumeSnapshot snapshot, string? node = null) =>
        new(
            Severity.Warning,
            Codes.Volumes.NotPinned,
            snapshot.Name,
            $"has no node affinity, so a pod finds the restored files only on one node, probably {node ?? snapshot.Node}",
            "check on which node its pod runs, unless all nodes share that directory"
        );
}
