using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Json;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Restores the files of one claim through a helper pod. It can be killed at any moment, and repeated.</summary>
internal sealed class ClaimFill
{
    private static readonly TimeSpan s_mountTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_cleanup = TimeSpan.FromSeconds(10);

    private readonly ApiClient _api;
    private readonly StepContext _context;
    private readonly VolumeFill _fill;
    private readonly VolumeObjects _objects;
    private readonly ObjectName _mounted;
    private readonly HelperPod _pod;
    private readonly string _record;

    public ClaimFill(ApiClient api, StepContext context, VolumeFill fill)
    {
        var name =
            $"{ClusterStorage.HelperPrefix}{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{context.Plan.Run} {fill.Claim}")))[..12]}";
        (_api, _context, _fill, _objects) = (api, context, fill, new VolumeObjects(api, context.Folder));
        _mounted = VolumeObjects.ClaimOf(IsTemporary ? $"{ClusterStorage.TemporarySpace}/{name}" : fill.Claim);
        _pod = new HelperPod(api, new ObjectName(ApiTypes.Pods, _mounted.Namespace, name), _mounted.Name);
        _record = Path.Combine(context.Folder, $"{name}.json");
    }

    private bool IsTemporary => _fill.Mode != FillMode.ExistingClaim;

    /// <exception cref="DrException">The claim has not got its files.</exception>
    public async Task<FilledVolume> RunAsync(FillNodes nodes, CancellationToken cancellationToken)
    {
        if (!File.Exists(_record))
        {
            try
            {
                var result = await FillAsync(nodes, cancellationToken);
                await new LocalHost("this machine", _api.Clock).PutAsync(
                    _record,
                    new MemoryStream(DrJson.ToBytes(result)),
                    CancellationToken.None
                );
            }
            catch (Exception exception) when (exception is DrException or OperationCanceledException)
            {
                await CleanUpAsync();
                throw;
            }
        }

        var filled = JsonSerializer.Deserialize<FilledVolume>(
            await File.ReadAllBytesAsync(_record, cancellationToken),
            DrJson.Options
        )!;
        await _pod.RemoveAsync(cancellationToken);
        var handover = new VolumeHandover(_api, _objects, _mounted, VolumeObjects.ClaimOf(_fill.Claim));
        return _fill.Mode switch
        {
            FillMode.NewClaim => filled with
            {
                Volume = await handover.ReserveAsync(
                    filled.Volume,
                    filled.IsKept,
                    _context.Plan.Run,
                    cancellationToken
                ),
            },
            FillMode.LostStorage => filled with
            {
                Volume = await handover.ReplaceAsync(filled.Volume, _context.Plan.Run, cancellationToken),
            },
            _ => filled,
        };
    }

    private async Task<FilledVolume> FillAsync(FillNodes nodes, CancellationToken cancellationToken)
    {
        await RefuseUsedAsync(cancellationToken);
        if (IsTemporary)
        {
            await RequestVolumeAsync(cancellationToken);
        }

        var pod = await StartPodAsync(nodes, cancellationToken);
        var name = (await _api.FindAsync(_mounted, cancellationToken)).TextAt("spec", "volumeName");
        var node = await nodes.OnAsync(pod.Node!);
        var volume =
            name is not null && await _api.FindAsync(VolumeObjects.NameOf(name), cancellationToken) is { } found
                ? new ClusterVolume(found)
                : null;
        var mount = volume is null
            ? null
            : (await KubeletMounts.ReadAsync(node.Host, null, cancellationToken)).Find(volume.Volume, pod.Uid);

        // The kubelet does not mount a hostPath volume, such as those of the local-path provisioner.
        var path =
            mount
            ?? volume?.Path
            ?? throw new HostException(
                $"cannot restore the volume {_fill.Claim}: {pod.Node} has not mounted it for the helper pod {_pod.Name}",
                $"check that the address of {pod.Node} leads to that node"
            );
        _context.Report($"{_fill.Claim}, {HumanText.Size(_fill.Snapshot.Bytes)}, on {pod.Node}");
        var files = new NodeVolume(
            _context.Plan.Run,
            new VolumeTarget(_fill.Snapshot, name!, path, pod.Node!, pod.Node!),
            node.Folder,
            mount is not null
        );
        var result = new FilledVolume(_fill.Claim, name!)
        {
            IsUnpinned = volume is { Path: not null, HasAffinity: false } && nodes.Count > 1,
        };
        if (await files.StageAsync(node, !_fill.Replaces, cancellationToken) == VolumeScripts.Kept)
        {
            return result with { IsKept = true };
        }

        await RefuseUsedAsync(cancellationToken);
        return result with
        {
            OldData =
            [
                .. (await files.PlaceAsync(node.Host, cancellationToken)).Select(old =>
                    $"{_fill.Claim}:/{Path.GetFileName(old)}"
                ),
            ],
        };
    }

    private async Task<ClusterPod> StartPodAsync(FillNodes nodes, CancellationToken cancellationToken)
    {
        var timeout = _context.Plan.Inventory.RequiredVolumes.MountTimeout ?? s_mountTimeout;
        try
        {
            return await _pod.StartAsync(
                nodes,
                _fill.Snapshot,
                timeout,
                state => _context.Report($"{_fill.Claim}: {state}"),
                cancellationToken
            );
        }
        catch (TimeoutException exception)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot restore the volume {_fill.Claim}: its helper pod has not started (limit: {HumanText.Duration(timeout)}): {exception.Message}",
                "check that the storage class exists, and that its driver runs and has room for the volume",
                exception
            );
        }
    }

    // A claim of an earlier attempt is used again, unless that attempt has deleted it.
    private async Task RequestVolumeAsync(CancellationToken cancellationToken)
    {
        await _pod.RemoveAsync(cancellationToken);
        if (
            await _objects.AwaitAsync(
                _mounted,
                found => found.At("metadata", "deletionTimestamp") is null,
                cancellationToken
            )
            is not null
        )
        {
            return;
        }

        var request =
            _fill.Request
            ?? PlannedClaim.RequestOf(
                await _api.FindAsync(VolumeObjects.ClaimOf(_fill.Claim), cancellationToken)
                    ?? throw new DrException(
                        ErrorCode.Failed,
                        $"cannot restore the volume {_fill.Claim}: the cluster has no such claim",
                        $"restore it with `dr-restore restore pvc/{_fill.Claim}`"
                    ),
                _context.Plan.Inventory.RequiredVolumes.StorageClasses
            );
        var claim = new
        {
            ApiVersion = "v1",
            _mounted.Type.Kind,
            Metadata = new
            {
                _mounted.Name,
                Annotations = new Dictionary<string, string> { ["dr-restore/for"] = _fill.Claim },
            },
            Spec = request,
        };
        await _api.CreateAsync(
            _mounted.Type,
            _mounted.Namespace,
            DrJson.ToBytes(claim),
            ApiWrite.Plain,
            cancellationToken
        );
    }

    private async Task RefuseUsedAsync(CancellationToken cancellationToken)
    {
        if (!IsTemporary)
        {
            VolumesPlanner.RefuseUsed(
                _fill.Claim,
                (await ClusterStorage.ReadUsersAsync(_api, _fill.Claim, null, cancellationToken)).Where(pod =>
                    pod.Name != _pod.Name
                )
            );
        }
    }

    private async Task CleanUpAsync()
    {
        using var limit = new CancellationTokenSource(s_cleanup, _api.Clock);
        try
        {
            await _pod.RequestRemovalAsync(limit.Token);
            if (IsTemporary)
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

/// <param name="Volume">The PersistentVolume that has the files.</param>
internal sealed record FilledVolume(string Claim, string Volume)
{
    /// <summary>The volume held data, so nothing was restored into it.</summary>
    public bool IsKept { get; init; }

    /// <summary>It is a directory of one node, and has no node affinity.</summary>
    public bool IsUnpinned { get; init; }

    /// <summary>Each as <c>NAMESPACE/CLAIM:PATH</c>.</summary>
    public IReadOnlyList<string> OldData { get; init; } = [];
}
