using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Completes the plan of a restore into a running cluster. Unlike a rollback, that also works without write access to the store.</summary>
internal sealed class RunningPlanner(VolumeTools tools, RestoreSetup setup, TargetApi api)
{
    /// <exception cref="DrException">The files do not fit.</exception>
    public async Task<RestorePlan> CompleteAsync(
        RestorePlan plan,
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        var cluster = await api.ReadClusterAsync(cancellationToken);
        var found = await new DestinationSurvey(tools, source, plan).RunAsync(cluster, cancellationToken);
        var wanted = found.FindAll(volume => ShouldStore(plan, volume, found));
        var storable = wanted.Count == 0 ? [] : await ListStorableAsync(plan, wanted, cluster, cancellationToken);
        found = found.ConvertAll(volume => volume with { IsStored = storable.Contains(volume) });
        DestinationSurvey.RequireSpace(plan, found);
        var volumes = plan.RequiredVolumes with { Writes = WritePlanner.Plan(plan.RequiredVolumes, found) };
        return StoringSteps.AddToRestore(plan with { Volumes = volumes }, volumes);
    }

    private static bool ShouldStore(RestorePlan plan, VolumeDestination volume, List<VolumeDestination> all)
    {
        var isMoved = plan.RequiredVolumes.Targets.Any(target => target.Snapshot.Name == volume.Name && target.Moves);
        if (volume.Found is { HasData: false } || isMoved || plan.Kind.IsIsolated)
        {
            return false;
        }

        // A run with an inventory follows a disaster. It leaves the store alone if the old files can stay beside their volume.
        return plan.Claims is not null
            || volume.Found is not { IsMountPoint: false } found
            || WritePlanner.FindShortage(all.FindAll(other => other.Found?.DiskKey == found.DiskKey)) is not null;
    }

    private async Task<List<VolumeDestination>> ListStorableAsync(
        RestorePlan plan,
        List<VolumeDestination> volumes,
        ClusterStorage cluster,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var access = new StoreAccess(setup, plan);
            var claims = access.IsCopy ? [] : await access.ListProtectedAsync(cluster, cancellationToken);
            var storable = volumes.FindAll(volume =>
                claims.Contains(volume.Claim) && ClaimName.Of(volume.Claim).Namespace != VolumeSnapshot.Unbound
            );
            if (storable is [var first, ..])
            {
                await access.RequireWritableAsync(ClaimName.Of(first.Claim).Namespace, cancellationToken);
            }

            return storable;
        }
        catch (DrException)
        {
            // The plan says that their files are kept instead.
            return [];
        }
    }
}
