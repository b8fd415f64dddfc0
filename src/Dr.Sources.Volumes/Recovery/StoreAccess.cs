using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Finds out whether a run can store the files that it replaces.</summary>
/// <exception cref="DrException">This machine has no configuration for the cluster.</exception>
internal sealed class StoreAccess(RestoreSetup setup, RestorePlan plan)
{
    private readonly SourceContext _backup = (SourceContext)setup.OpenBackup!(plan.Inventory.Cluster);

    public bool IsCopy => _backup.RequiredStorage.IsCopy;

    /// <summary>The claims that a backup would copy. They are matched by uid, because dr.yaml may describe another cluster.</summary>
    public async Task<HashSet<string>> ListProtectedAsync(ClusterStorage cluster, CancellationToken cancellationToken)
    {
        if (!_backup.Sources.Contains(VolumesFacts.Source))
        {
            return [];
        }

        using var backups = new NamespaceBackups(_backup.Clock);
        var uids = (await backups.SurveyAsync(_backup, cancellationToken)).Wanted.Select(wanted => wanted.Volume.Uid);
        return [.. cluster.Volumes.IntersectBy(uids, volume => volume.Uid).Select(volume => volume.Name)];
    }

    /// <exception cref="KeyException">This machine lacks the signing key.</exception>
    /// <exception cref="DrException">It may not write to the store.</exception>
    public async Task RequireWritableAsync(string space, CancellationToken cancellationToken)
    {
        var storage = _backup.RequiredStorage;
        storage.Sign([]);
        await using var lease = await storage
            .Leases.For($"rollbacks/{space}")
            .AcquireAsync("plan of a rollback or a restore", cancellationToken);
    }
}
