using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.NodeAccess;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Compares the volumes of a running cluster with the files that they are to get. Changes nothing.</summary>
internal sealed class DestinationSurvey(VolumeTools tools, RestoreSource.FromPoint source, RestorePlan plan)
{
    // Each volume takes about ten requests to the store, one after another.
    private const int VolumesAtOnce = 4;

    /// <exception cref="DrException">The files do not fit on one of the disks.</exception>
    public static void RequireSpace(RestorePlan plan, IEnumerable<VolumeDestination> volumes)
    {
        var disks = volumes
            .Where(volume => volume.Found is { } found && !WritePlanner.IsShortageAccepted(plan.Accepted, found.Host))
            .GroupBy(volume => volume.Found!.DiskKey);
        if (
            disks.Select(disk => WritePlanner.FindShortage([.. disk])).OfType<DrException>().FirstOrDefault() is
            { } first
        )
        {
            throw first;
        }
    }

    /// <summary>For the volumes that no pod has mounted, and that can therefore not be measured.</summary>
    /// <exception cref="DrException">The files of one are larger than its claim.</exception>
    public static void RequireCapacity(IEnumerable<VolumeDestination> volumes, ClusterStorage cluster)
    {
        foreach (var volume in volumes.Where(volume => volume is { Found: null }))
        {
            var claim = cluster.Claims.GetValueOrDefault(volume.Claim);
            var size =
                claim.TextAt("status", "capacity", "storage")
                ?? claim.TextAt("spec", "resources", "requests", "storage");
            if (size is not null && Quantity.Bytes(size) < volume.Snapshot.Bytes && !IsOwn(volume))
            {
                throw new DrException(
                    ErrorCode.Failed,
                    $"cannot restore {volume.Claim}: its files have {HumanText.Size(volume.Snapshot.Bytes)}, and its claim has {size}",
                    "enlarge the claim"
                );
            }
        }

        // It has held these files, so its file system compresses them, or has no limit.
        bool IsOwn(VolumeDestination volume) => cluster.Volumes.Any(other => other.Uid == volume.Snapshot.Uid);
    }

    /// <returns>The volumes whose files the run replaces.</returns>
    /// <exception cref="DrException">A node cannot be reached, or a snapshot cannot be read.</exception>
    public async Task<List<VolumeDestination>> RunAsync(ClusterStorage cluster, CancellationToken cancellationToken)
    {
        var volumes = plan.RequiredVolumes;
        var hosts = HostSet.Of(plan.Inventory, tools.Clock);
        var nodes = new TargetNodes(tools, plan.Inventory, cluster, cancellationToken);
        var cache = Directory.CreateTempSubdirectory("dr-restic-");
        var readers = new SnapshotReaders(tools, source, cache.FullName);
        var targets = volumes.Targets.Where(target => !volumes.KeepsExisting(target));
        var fills = volumes.Fills.Where(fill => fill is { Mode: FillMode.ExistingClaim, Replaces: true });
        try
        {
            return
            [
                .. await EachAsync([.. targets], SurveyTargetAsync, cancellationToken),
                .. await EachAsync([.. fills], SurveyFillAsync, cancellationToken),
            ];
        }
        finally
        {
            cache.Delete(recursive: true);
        }

        Task<VolumeDestination> SurveyTargetAsync(VolumeTarget target) =>
            SurveyAsync(hosts[target.Host], target, isKubeletMount: false);

        async Task<VolumeDestination> SurveyFillAsync(VolumeFill fill) =>
            await nodes.FindMountAsync(fill.Claim) is var (host, path)
                ? await SurveyAsync(
                    host,
                    new(fill.Snapshot, fill.Snapshot.Volume, path, host.Name, host.Name) { Claim = fill.Claim },
                    isKubeletMount: true
                )
                : new(fill.Snapshot, fill.Claim, null);

        async Task<VolumeDestination> SurveyAsync(IHost host, VolumeTarget target, bool isKubeletMount)
        {
            var files = new NodeVolume(plan.Run, target, "", isKubeletMount);
            var state = await files.SurveyAsync(host, cancellationToken);
            var (trees, root) = await readers.OpenAsync(target.Snapshot, cancellationToken);
            var estimate = await state.Listing.EstimateAsync(trees, root, cancellationToken);
            var volume = new FoundVolume(host.Name, target.Path, state.Disk, estimate)
            {
                Files = state.Listing.Files,
                IsMountPoint = state.IsMountPoint,
                Staged = state.Staged,
            };
            return new(target.Snapshot, files.Claim, volume);
        }
    }

    /// <returns>The results in the order of the volumes.</returns>
    private static async Task<VolumeDestination[]> EachAsync<T>(
        List<T> volumes,
        Func<T, Task<VolumeDestination>> survey,
        CancellationToken cancellationToken
    )
    {
        var found = new VolumeDestination[volumes.Count];
        await Parallel.ForAsync(
            0,
            volumes.Count,
            new ParallelOptions { MaxDegreeOfParallelism = VolumesAtOnce, CancellationToken = cancellationToken },
            async (index, _) => found[index] = await survey(volumes[index])
        );
        return found;
    }
}
