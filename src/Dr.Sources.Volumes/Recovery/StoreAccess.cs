using Dr.Catalogs;
using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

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

    /// <summary>For a run into any cluster: whether this machine backs that up, with these claims, and may write to the store.</summary>
    public static async Task<bool> ProtectsAsync(
        RestoreSetup setup,
        RestorePlan plan,
        Catalog? catalog,
        ClusterStorage cluster,
        CancellationToken cancellationToken
    )
    {
        var rollback = plan.Inventory.Rollback!;
        return await AskAsync(
            setup,
            async stop =>
                catalog is not null
                && await catalog.ReadRecentAsync(DateTimeOffset.MaxValue, stop) is [var newest, ..]
                && newest.ClusterUid == rollback.ClusterUid
                && new StoreAccess(setup, plan) is { IsCopy: false } access
                && (await access.ListProtectedAsync(cluster, stop)).IsSupersetOf(
                    plan.ReplacedClaims().Select(claim => claim.Name)
                )
                && await IsWritableAsync(access, stop),
            cancellationToken
        );

        async Task<bool> IsWritableAsync(StoreAccess access, CancellationToken stop)
        {
            await access.RequireWritableAsync(rollback.Namespace, stop);
            return true;
        }
    }

    /// <summary>Whether the cluster that dr.yaml leads to responds, and has this uid.</summary>
    public static Task<bool> ReachesAsync(
        RestoreSetup setup,
        RestorePlan plan,
        string? uid,
        CancellationToken cancellationToken
    ) =>
        AskAsync(
            setup,
            async stop =>
            {
                var backup = new StoreAccess(setup, plan)._backup;
                if (backup.Configured.OfType<VolumeOptions>().FirstOrDefault() is not { } options)
                {
                    return false;
                }

                using var client = await options.ConnectAsync(backup, stop);
                return await ClusterStorage.FindUidAsync(client, stop) == uid;
            },
            cancellationToken
        );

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

    /// <returns>False if the question fails or takes long, as it does for a cluster that is lost.</returns>
    private static async Task<bool> AskAsync(
        RestoreSetup setup,
        Func<CancellationToken, Task<bool>> ask,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(20), setup.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await ask(either.Token);
        }
        catch (Exception exception)
            when (exception is DrException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
