using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Makes a claim one of the <see cref="HeldClaims"/>, asks its provisioner for a volume, and binds it. Each method can be repeated.</summary>
internal sealed class ClaimHold(ApiClient api, StepContext context, VolumeFill fill)
{
    // A controller may create the claim again while it is gone.
    private const int MaxAttempts = 5;

    private readonly VolumeObjects _objects = new(api, context.Folder);
    private readonly string _run = $"{context.Plan.Run}";

    public ObjectName Name { get; } = VolumeObjects.ClaimOf(fill.Claim);

    /// <summary>Null if only a temporary claim can get its volume: a static one, one from Kubernetes itself, or one without the claim's data source.</summary>
    public static string? ProvisionerOf(JsonObject claim, JsonObject? storageClass) =>
        (claim.At("spec", "selector") ?? claim.At("spec", "dataSource") ?? claim.At("spec", "dataSourceRef")) is null
        && storageClass.TextAt("provisioner") is { } name
        && !name.StartsWith("kubernetes.io/", StringComparison.Ordinal)
            ? name
            : null;

    /// <exception cref="DrException">The claim has a volume that is not the lost one, or a pod uses it.</exception>
    public async Task TakeAsync(CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await TakeOnceAsync(cancellationToken);
                break;
            }
            catch (ClusterException exception)
                when (exception.Kind is ClusterErrorKind.AlreadyExists or ClusterErrorKind.Conflict
                    && attempt < MaxAttempts
                )
            {
                // The next attempt reads the claim again.
            }
        }

        // A kubelet keeps trying to mount the volume that it has seen first.
        foreach (var pod in fill.Mode == FillMode.LostStorage ? await ReadUsersAsync(cancellationToken) : [])
        {
            if (pod is { Node: not null, IsWaiting: true })
            {
                await api.DeleteAsync(
                    new(ApiTypes.Pods, Name.Namespace, pod.Placement!.Pod),
                    cancellationToken,
                    isGraceful: true
                );
            }
        }
    }

    /// <exception cref="DrException">This run no longer holds it.</exception>
    public async Task<JsonObject> ReadAsync(CancellationToken cancellationToken) =>
        await api.FindAsync(Name, cancellationToken) is { } claim
        && HeldClaims.IsHeld(claim)
        && claim.Annotation(HeldClaims.HeldBy) == _run
            ? claim
            : throw Failure(
                "the claim was deleted, or another run has taken it over",
                "wait for the other run, or restore the claim again"
            );

    /// <summary>The PersistentVolume that the claim has had before this run; null if there is none.</summary>
    public async Task<JsonObject?> ReadFormerAsync(CancellationToken cancellationToken) =>
        (await _objects.ReadSavedAsync(Name, cancellationToken)).TextAt("spec", "volumeName") is { } volume
            ? await _objects.ReadSavedAsync(VolumeObjects.NameOf(volume), cancellationToken)
            : null;

    /// <param name="node">Where a volume that is tied to a node is to be.</param>
    /// <returns>The name of the new PersistentVolume.</returns>
    /// <exception cref="TimeoutException">There is none in time. The message says why.</exception>
    public async Task<string> ProvisionAsync(
        string provisioner,
        string? node,
        Poll poll,
        CancellationToken cancellationToken
    )
    {
        do
        {
            var claim = await ReadAsync(cancellationToken);
            var own = await api.ListAsync(
                ApiTypes.Volumes,
                volume =>
                    volume.TextAt("spec", "claimRef", "uid") == claim.TextAt("metadata", "uid")
                        ? volume.TextAt("metadata", "name")
                        : null,
                cancellationToken
            );
            if (own.OfType<string>().FirstOrDefault() is { } volume)
            {
                return volume;
            }

            // A provisioner removes the node from the claim if it cannot use that yet.
            await RequestAsync(
                provisioner,
                claim.Annotation(HeldClaims.ProvisionerAnnotations[0]) is null
                    ? node
                    : claim.Annotation(HeldClaims.SelectedNode) ?? node,
                cancellationToken
            );
            poll.Report($"waiting for a volume from {provisioner}");
        } while (await poll.NextAsync(cancellationToken));

        throw new TimeoutException(
            await HelperPod.LastWarningAsync(api, Name, cancellationToken) ?? $"{provisioner} has created no volume"
        );
    }

    /// <summary>Ends the request. Otherwise the provisioner would create a deleted volume again.</summary>
    public Task WithdrawAsync(CancellationToken cancellationToken) => RequestAsync(null, null, cancellationToken);

    /// <summary>Lets a later run find the volume, while a temporary claim has it.</summary>
    public Task NoteAsync(string volume, CancellationToken cancellationToken) =>
        _objects.AnnotateAsync(Name, new() { [HeldClaims.OwnVolume] = volume }, cancellationToken);

    /// <summary>The volume must name the claim already. Pods can then start.</summary>
    /// <param name="claim">From <see cref="ReadAsync"/>.</param>
    public Task BindAsync(JsonObject claim, FilledVolume filled, CancellationToken cancellationToken)
    {
        var annotations = new JsonObject { [HeldClaims.HeldBy] = null, [HeldClaims.OwnVolume] = null };
        if (fill.IsNew && !filled.IsKept)
        {
            annotations[HeldClaims.RefilledBy] = _run;
        }

        return api.PatchAsync(
            Name,
            new
            {
                Metadata = new { Uid = claim.TextAt("metadata", "uid"), Annotations = annotations },
                Spec = new { VolumeName = filled.Volume },
            },
            cancellationToken
        );
    }

    private async Task TakeOnceAsync(CancellationToken cancellationToken)
    {
        var live = await api.FindAsync(Name, cancellationToken);
        var original = live ?? await _objects.ReadSavedAsync(Name, cancellationToken);
        var wanted = ClassOf(original);
        if (live is not null && live.TextAt("spec", "volumeName") is null && PlannedClaim.ClassOf(live) == wanted)
        {
            var annotations = new JsonObject { [HeldClaims.BindCompleted] = "yes", [HeldClaims.HeldBy] = _run };
            var metadata = new
            {
                ResourceVersion = live.TextAt("metadata", "resourceVersion"),
                Annotations = annotations,
            };
            await api.PatchAsync(Name, new { Metadata = metadata }, cancellationToken);
            return;
        }

        if (live is not null)
        {
            await DeleteAsync(live, cancellationToken);
        }

        await _objects.CreateAsync(
            Name,
            Held(original ?? await DescribeAsync(cancellationToken), wanted),
            cancellationToken
        );
    }

    // A held claim has its new class already.
    private string ClassOf(JsonObject? claim) =>
        fill.Request.TextAt("storageClassName")
        ?? (
            claim is null
                ? throw Failure(
                    "the cluster has no such claim",
                    $"restore it with `dr-restore restore pvc/{fill.Claim}`"
                )
            : HeldClaims.IsHeld(claim) ? PlannedClaim.ClassOf(claim)
            : PlannedClaim
                .RequestOf(claim, context.Plan.Inventory.RequiredVolumes.StorageClasses)
                .TextAt("storageClassName")!
        );

    private async Task DeleteAsync(JsonObject claim, CancellationToken cancellationToken)
    {
        var name = claim.TextAt("spec", "volumeName");
        var volume = name is null ? null : await api.FindAsync(VolumeObjects.NameOf(name), cancellationToken);
        if (volume is not null && (fill.Mode != FillMode.LostStorage || name != fill.Volume))
        {
            throw Failure(
                $"its claim has got the volume {name} meanwhile",
                "if that does not have the right files, stop its pods and restore the claim with --overwrite"
            );
        }

        VolumesPlanner.RefuseUsed(fill.Claim, (await ReadUsersAsync(cancellationToken)).Where(pod => !pod.IsWaiting));
        if (volume is not null)
        {
            await _objects.SaveOnceAsync(new(volume), cancellationToken);
            await _objects.RetainAsync(name!, cancellationToken);
        }

        await _objects.SaveAsync(Name, claim, cancellationToken);
        await _objects.DeleteAsync(Name, cancellationToken);
    }

    // In a rebuild, pods have the status of the point, and no kubelet has seen their volumes.
    private async Task<List<ClusterPod>> ReadUsersAsync(CancellationToken cancellationToken) =>
        context.Plan.RequiredVolumes.IsRebuild
            ? []
            : await ClusterStorage.ReadUsersAsync(api, fill.Claim, null, cancellationToken);

    // The plan of an earlier release writes the claim and its namespace only after this step.
    private async Task<JsonObject> DescribeAsync(CancellationToken cancellationToken)
    {
        var space = new ObjectName(ApiTypes.Namespaces, null, Name.Namespace!);
        if (await api.FindAsync(space, cancellationToken) is null)
        {
            await _objects.CreateAsync(space, [], cancellationToken);
        }

        return new JsonObject { ["metadata"] = new JsonObject(), ["spec"] = fill.Request!.DeepClone() };
    }

    private JsonObject Held(JsonObject claim, string storageClass)
    {
        HeldClaims.Hold(claim, context.Plan.Run);
        if (PlannedClaim.ClassOf(claim) != storageClass)
        {
            claim["metadata"]!.AsObject().RemoveWithin("annotations", "volume.beta.kubernetes.io/storage-class");
            claim.RemoveWithin("spec", "selector");
        }

        claim.ObjectAt("metadata")!.RemoveWithin("annotations", HeldClaims.OwnVolume);
        claim["spec"]!["storageClassName"] = storageClass;
        return claim;
    }

    private Task RequestAsync(string? provisioner, string? node, CancellationToken cancellationToken)
    {
        var annotations = new JsonObject { [HeldClaims.SelectedNode] = node };
        Array.ForEach(HeldClaims.ProvisionerAnnotations, key => annotations[key] = provisioner);
        return _objects.AnnotateAsync(Name, annotations, cancellationToken);
    }

    private DrException Failure(string why, string hint) =>
        new(ErrorCode.Failed, $"cannot restore the volume {fill.Claim}: {why}", hint);
}
