using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;
using Dr.Sources.Volumes.Transfers;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Writes the files of a <see cref="ClaimFill"/> into the volume that its helper pod has mounted.</summary>
internal sealed class ClaimWrite(
    ApiClient api,
    StepContext context,
    VolumeFill fill,
    ClaimHold hold,
    HelperPod helper,
    VolumeTransfer? transfer
)
{
    /// <summary>Null unless it has staged the files.</summary>
    public StagedVolume? Staged { get; private set; }

    /// <param name="nodes">How many the cluster has.</param>
    /// <param name="pod">The helper pod, which runs.</param>
    /// <param name="name">Of the PersistentVolume.</param>
    public async Task<FilledVolume> StageAsync(
        Func<string, Task<NodeRestic>> connect,
        int nodes,
        ClusterPod pod,
        string name,
        CancellationToken cancellationToken
    )
    {
        var volume = new ClusterVolume(
            await api.FindAsync(VolumeObjects.NameOf(name), cancellationToken) ?? throw NotMounted(pod)
        );
        var result = new FilledVolume(fill.Claim, name)
        {
            IsUnpinned = volume is { Path: not null, HasAffinity: false } && nodes > 1,
        };
        NodeRestic node;
        try
        {
            node = (await connect(pod.Node!)).With(transfer);
        }
        catch (HostException) when (fill is { Mode: FillMode.RetainedStorage, Replaces: false })
        {
            return result with { IsKept = true, IsUnread = true };
        }

        var mount = (await KubeletMounts.ReadAsync(node.Host, null, cancellationToken)).Find(name, pod.Uid);
        // The kubelet does not mount a hostPath volume, such as those of the local-path provisioner.
        var target = new VolumeTarget(
            fill.Snapshot,
            name,
            mount ?? volume.Path ?? throw NotMounted(pod),
            pod.Node!,
            pod.Node!
        );
        context.Report($"{fill.Claim}, {HumanText.Size(fill.Snapshot.Bytes)}, on {pod.Node}");
        if (context.Plan.Inventory.Rollback?.Undoes is { } undone)
        {
            // No pod may have had the volume mounted until now.
            await new NodeVolume(undone, target, node.Folder, mount is not null).DiscardAsync(
                node.Host,
                cancellationToken
            );
        }

        var files = new NodeVolume(context.Plan.Run, target, node.Folder, mount is not null)
        {
            Transfer = transfer,
            KeepsPartial = context.Plan.RequiredVolumes.IsRebuild,
        };
        var (state, refused) = await files.StageAsync(node, !fill.Replaces, cancellationToken);
        if (state == VolumeScripts.Kept)
        {
            var clone = new CloneFiles(node.Host, files, context.Plan, fill.Snapshot);
            return result with { IsKept = true, OfClone = await clone.InspectAsync(cancellationToken) };
        }

        Staged = new(node, files);
        return result with { RefusedAttributes = refused };
    }

    /// <param name="result">From <see cref="StageAsync"/>.</param>
    public async Task<FilledVolume> PlaceAsync(FilledVolume result, CancellationToken cancellationToken)
    {
        var (node, files) = Staged!;
        var clone = new CloneFiles(node.Host, files, context.Plan, fill.Snapshot);
        // A backup must not take the last snapshot for the current state.
        await new VolumeObjects(api, context.Folder).AnnotateAsync(
            hold.Name,
            new() { [HeldClaims.FilledBy] = $"{context.Plan.Run}" },
            cancellationToken
        );
        var redirected = await clone.RedirectAsync(cancellationToken);
        var old = await files.PlaceAsync(node.Host, cancellationToken);
        return result with
        {
            OldData = [.. old.Select(path => $"{fill.Claim}:/{Path.GetFileName(path)}")],
            OfClone = [.. redirected, .. await clone.InspectAsync(cancellationToken)],
        };
    }

    /// <exception cref="Errors.DrException">A pod other than the helper uses the claim.</exception>
    public async Task RefuseUsedAsync(CancellationToken cancellationToken) =>
        VolumesPlanner.RefuseUsed(
            fill.Claim,
            (await ClusterStorage.ReadUsersAsync(api, fill.Claim, null, cancellationToken)).Where(pod =>
                pod.Name != helper.Name
            )
        );

    private HostException NotMounted(ClusterPod pod) =>
        new(
            $"cannot restore the volume {fill.Claim}: {pod.Node} has not mounted it for the helper pod {helper.Name}",
            $"check that the address of {pod.Node} leads to that node"
        );
}
