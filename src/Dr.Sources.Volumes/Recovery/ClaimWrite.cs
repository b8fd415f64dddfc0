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
    VolumeStaging? staging,
    VolumeTransfer? transfer
)
{
    /// <summary>Null unless it has staged the files.</summary>
    public StagedVolume? Staged { get; private set; }

    /// <summary>Null unless the stage gets its files only from <see cref="PatchAsync"/>.</summary>
    public VolumePatch? Patch { get; private set; }

    /// <summary>The application still runs, and the volume is staged after its stop.</summary>
    public bool IsOnlyPrepared =>
        context.Step.Id == StoringSteps.Prefill && context.Plan.RequiredVolumes.IsInPlace(fill.Snapshot);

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
        )
        {
            Claim = fill.Claim,
        };
        context.Report($"{fill.Claim}, {HumanText.Size(fill.Snapshot.Bytes)}, on {pod.Node}");
        if (context.Plan.Inventory.Rollback?.Undoes is { } undone)
        {
            // No pod may have had the volume mounted until now.
            var earlier = new NodeVolume(undone, target, node.Folder, mount is not null);
            await earlier.DiscardAsync(node.Host, cancellationToken);
        }

        var files = new NodeVolume(context.Plan.Run, target, node.Folder, mount is not null)
        {
            Transfer = transfer,
            KeepsPartial = context.Plan.RequiredVolumes.IsRebuild,
        };
        if (IsOnlyPrepared)
        {
            await staging!.PrepareAsync(context, new(node, files), cancellationToken);
            return result;
        }

        var staged = await staging!.StageAsync(context, new(node, files), !fill.Replaces, cancellationToken);
        if (staged.State == VolumeScripts.Kept)
        {
            var clone = new CloneFiles(node.Host, files, context.Plan, fill.Snapshot);
            return result with { IsKept = true, OfClone = await clone.InspectAsync(cancellationToken) };
        }

        Staged = new(node, files);
        Patch = staged.Patch;
        return result with { RefusedAttributes = staged.Refused };
    }

    /// <param name="result">From <see cref="StageAsync"/>.</param>
    public async Task<FilledVolume> PatchAsync(FilledVolume result, CancellationToken cancellationToken)
    {
        await MarkAsync(cancellationToken);
        return result with { RefusedAttributes = await Patch!.ApplyAsync(cancellationToken) };
    }

    /// <param name="result">From <see cref="StageAsync"/>.</param>
    public async Task<FilledVolume> PlaceAsync(FilledVolume result, CancellationToken cancellationToken)
    {
        var (node, files) = Staged!;
        var clone = new CloneFiles(node.Host, files, context.Plan, fill.Snapshot);
        await MarkAsync(cancellationToken);
        var redirected = await clone.RedirectAsync(cancellationToken);
        var old = await staging!.PlaceAsync(context, node.Host, files, cancellationToken);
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

    // A backup must not take the last snapshot for the current state.
    private Task MarkAsync(CancellationToken cancellationToken) =>
        new VolumeObjects(api, context.Folder).AnnotateAsync(
            hold.Name,
            new() { [HeldClaims.FilledBy] = $"{context.Plan.Run}" },
            cancellationToken
        );

    private HostException NotMounted(ClusterPod pod) =>
        new(
            $"cannot restore the volume {fill.Claim}: {pod.Node} has not mounted it for the helper pod {helper.Name}",
            $"check that the address of {pod.Node} leads to that node"
        );
}
