using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;
using Dr.Sources.Volumes.Transfers;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Restores the files of one claim through a helper pod. It can be killed at any moment, and repeated.</summary>
internal sealed class ClaimFill
{
    private static readonly TimeSpan s_cleanup = TimeSpan.FromSeconds(10);
    private readonly ApiClient _api;
    private readonly StepContext _context;
    private readonly VolumeObjects _objects;
    private readonly ObjectName _mounted;
    private readonly HelperPod _pod;
    private readonly ClaimHold _hold;
    private readonly TemporaryClaim _temporary;
    private readonly OtherRecords _others;
    private readonly ClaimWrite _write;
    private readonly string _record;
    private FilledVolume? _filled;

    /// <param name="means">Null if it only cleans up.</param>
    public ClaimFill(
        ApiClient api,
        StepContext context,
        VolumeFill fill,
        (VolumeStaging Staging, VolumeTransfer Transfer)? means = null
    )
    {
        var name = ClaimMounts.NameOf(context.Plan.Run, fill.Claim).Name;
        _api = api;
        _context = context;
        Fill = fill;
        _objects = new VolumeObjects(api, context.Folder);
        _mounted = VolumeObjects.ClaimOf(IsHeld ? $"{ClusterStorage.TemporarySpace}/{name}" : fill.Claim);
        _pod = new HelperPod(api, new ObjectName(ApiTypes.Pods, _mounted.Namespace, name));
        _hold = new ClaimHold(api, context, fill);
        _temporary = new TemporaryClaim(api, _objects, _mounted, fill.Claim);
        _others = new OtherRecords(api, _objects, fill.Claim);
        _write = new ClaimWrite(api, context, fill, _hold, _pod, means?.Staging, means?.Transfer);
        _record = Path.Combine(context.Folder, $"{name}.json");
    }

    public VolumeFill Fill { get; }

    /// <inheritdoc cref="ClaimWrite.Staged"/>
    public StagedVolume? Staged => _write.Staged;

    /// <summary>Whether an earlier attempt has put its files in place.</summary>
    public bool IsPlaced => Staged is null && _filled is { IsKept: false } && !_write.IsOnlyPrepared;

    private bool IsHeld => Fill.Mode != FillMode.ExistingClaim;

    // A new volume may wait for its driver, which a rebuild has only just started. One that exists mounts soon, or is lost.
    private TimeSpan Timeout =>
        _context.Plan.Inventory.RequiredVolumes.MountTimeout
        ?? TimeSpan.FromMinutes(Fill.Mode == FillMode.RetainedStorage ? 2 : 10);

    /// <summary>Holds the claim, unless this run has bound it already.</summary>
    /// <exception cref="DrException">The claim cannot be held.</exception>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        _filled = await RunRecord.LoadAsync<FilledVolume>(_record, cancellationToken);
        if (IsHeld && await FindBoundAsync(_filled, cancellationToken) is null)
        {
            await _hold.TakeAsync(cancellationToken);
        }
    }

    /// <summary>Mounts its volume, and restores the files beside those that it has.</summary>
    /// <param name="node">Where the volume is to be mounted; null if there is none.</param>
    /// <exception cref="DrException">The files are not staged.</exception>
    public async Task StageAsync(
        TargetNodes nodes,
        LocalRestic repository,
        JsonObject? node,
        JsonObject? storageClass,
        CancellationToken cancellationToken
    )
    {
        if (_filled is null)
        {
            var (pod, volume) = await MountAsync(nodes, node, storageClass, cancellationToken);
            _filled = await _write.StageAsync(
                name => nodes.OnAsync(name, repository),
                nodes.Count,
                pod,
                volume,
                cancellationToken
            );
        }
    }

    /// <exception cref="DrException">Its files are staged, and a pod or another run has taken the claim.</exception>
    public async Task RequireUnusedAsync(CancellationToken cancellationToken)
    {
        if (Staged is not null)
        {
            await (IsHeld ? _hold.ReadAsync(cancellationToken) : _write.RefuseUsedAsync(cancellationToken));
        }
    }

    /// <inheritdoc cref="ClaimWrite.Patch"/>
    public bool NeedsPatch => _write.Patch is not null;

    public async Task PatchAsync(CancellationToken cancellationToken) =>
        _filled = await _write.PatchAsync(_filled!, cancellationToken);

    public async Task PlaceAsync(CancellationToken cancellationToken)
    {
        if (Staged is not null)
        {
            await RequireUnusedAsync(cancellationToken);
            _filled = await _write.PlaceAsync(_filled!, cancellationToken);
        }

        await RunRecord.SaveAsync(_record, _filled, _api.Clock);
    }

    /// <summary>Unmounts the volume, and lets the claim's pods start.</summary>
    public async Task<FilledVolume> ReleaseAsync(CancellationToken cancellationToken)
    {
        var filled = _filled!;
        await _pod.RemoveAsync(cancellationToken);
        var bound = await FindBoundAsync(filled, cancellationToken);
        await _others.DetachLonghornAsync(bound ?? filled.Volume, cancellationToken);
        return IsHeld ? await BindAsync(filled, bound, cancellationToken) : filled;
    }

    /// <param name="bound">The volume of the claim, if an earlier attempt has bound it.</param>
    private async Task<FilledVolume> BindAsync(FilledVolume filled, string? bound, CancellationToken cancellationToken)
    {
        if (bound is null)
        {
            var held = await _hold.ReadAsync(cancellationToken);
            await _temporary.ReturnAsync(filled.Volume, held, cancellationToken);
            await _hold.BindAsync(held, filled, cancellationToken);
        }

        await _temporary.EndAsync(
            bound ?? filled.Volume,
            await _hold.ReadFormerAsync(cancellationToken),
            cancellationToken
        );
        var isRetained =
            Fill is { Mode: FillMode.LostStorage, Volume: { } former }
            && await _api.FindAsync(VolumeObjects.NameOf(former), cancellationToken) is not null;
        return filled with
        {
            Volume = bound ?? filled.Volume,
            OldData = isRetained ? [$"{ApiTypes.Volumes.Kind}/{Fill.Volume}"] : filled.OldData,
        };
    }

    private async Task<(ClusterPod Helper, string Volume)> MountAsync(
        TargetNodes nodes,
        JsonObject? node,
        JsonObject? storageClass,
        CancellationToken cancellationToken
    )
    {
        ClusterPod pod;
        try
        {
            pod = await StartPodAsync(nodes, node, storageClass, cancellationToken);
        }
        catch (TimeoutException exception)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot restore the volume {Fill.Claim}: it was not mounted within {HumanText.Duration(Timeout)}: {exception.Message}",
                Fill.IsNew
                    ? $"check that the driver of its storage class runs, and has room for the volume on {node.TextAt("metadata", "name")}"
                    : $"{FillPlanner.RefillHint(Fill.Claim)}, and start this restore again. Otherwise check that its driver runs",
                exception
            );
        }

        var name = (await _api.FindAsync(_mounted, cancellationToken)).TextAt("spec", "volumeName")!;
        if (Fill.IsNew)
        {
            await _temporary.RetainAsync(name, cancellationToken);
            await _hold.NoteAsync(name, cancellationToken);
        }

        var sharing = Fill.IsNew || Fill.Replaces ? await _others.FindSharingAsync(name, cancellationToken) : [];
        if (_others.RefusalOf(sharing) is { } refusal)
        {
            throw refusal;
        }

        await _others.DeleteEarlierAsync(sharing, cancellationToken);
        return (pod, name);
    }

    private async Task<ClusterPod> StartPodAsync(
        TargetNodes nodes,
        JsonObject? node,
        JsonObject? storageClass,
        CancellationToken cancellationToken
    )
    {
        if (
            !IsHeld
            && (_context.Plan.Inventory.Rollback is not null || _context.Plan.ClaimsToStore().Contains(Fill.Claim))
        )
        {
            return await new ClaimMounts(_api, _context, nodes).MountAsync(
                Fill.Claim,
                node,
                Timeout,
                cancellationToken
            );
        }

        if (
            _context.Ended.ContainsKey(StoringSteps.Prefill)
            && await _pod.FindRunningAsync(cancellationToken) is { } running
        )
        {
            return running;
        }

        await (IsHeld ? BorrowAsync(node, storageClass, cancellationToken) : _write.RefuseUsedAsync(cancellationToken));
        var description = _pod.Describe(_mounted.Name, await nodes.FindImageAsync(), node) with
        {
            Nodes = nodes.Allowed,
        };
        return await _pod.StartAsync(description, Timeout, Report, cancellationToken);
    }

    private async Task BorrowAsync(JsonObject? node, JsonObject? storageClass, CancellationToken cancellationToken)
    {
        await _pod.RemoveAsync(cancellationToken);
        await _temporary.RemoveOthersAsync(cancellationToken);
        var held = await _hold.ReadAsync(cancellationToken);
        var volume =
            !Fill.IsNew ? Fill.Volume
            : held.Annotation(HeldClaims.OwnVolume) is { } own
            && await _api.FindAsync(VolumeObjects.NameOf(own), cancellationToken) is not null
                ? own
            : null;
        if (volume is null && ClaimHold.ProvisionerOf(held, storageClass) is { } provisioner)
        {
            var poll = new Poll(_api.Clock, Timeout) { Progress = Report };
            volume = await _hold.ProvisionAsync(provisioner, node.TextAt("metadata", "name"), poll, cancellationToken);
            await _temporary.RetainAsync(volume, cancellationToken);
            var sharing = await _others.FindSharingAsync(volume, cancellationToken);
            if (_others.RefusalOf(sharing) is { } refusal)
            {
                // Only its object is deleted, so that nothing is left whose removal would delete the other volume's files.
                await _hold.WithdrawAsync(cancellationToken);
                await _objects.DeleteAsync(VolumeObjects.NameOf(volume), cancellationToken);
                throw refusal;
            }

            await _others.DeleteEarlierAsync(sharing, cancellationToken);
            await _hold.NoteAsync(volume, cancellationToken);
        }

        await _temporary.CreateAsync(held, volume, cancellationToken);
    }

    /// <returns>The filled volume, if the claim has it. An earlier release gave it the name of the lost one.</returns>
    private async Task<string?> FindBoundAsync(FilledVolume? filled, CancellationToken cancellationToken) =>
        filled is not null
        && await _api.FindAsync(_hold.Name, cancellationToken) is { } claim
        && claim.TextAt("spec", "volumeName") is { } name
        && (name == filled.Volume || claim.Annotation("dr-restore/refilled") == $"{_context.Plan.Run}")
            ? name
            : null;

    private void Report(string state) => _context.Report($"{Fill.Claim}: {state}");

    /// <summary>After a failure. The claim stays held, and its volume retained, for the next attempt.</summary>
    public async Task CleanUpAsync()
    {
        using var limit = new CancellationTokenSource(s_cleanup, _api.Clock);
        try
        {
            await _pod.RequestRemovalAsync(limit.Token);
            if (IsHeld)
            {
                await _api.DeleteAsync(_mounted, limit.Token);
            }
        }
        catch (Exception exception) when (exception is ClusterException or OperationCanceledException)
        {
            // The first error is reported, and a resumed run removes what is left.
        }
    }
}
