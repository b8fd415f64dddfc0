using Dr.Catalogs;
using Dr.Findings;
using Dr.Leases;

namespace Dr.Retention;

/// <summary>The data of applications, which a store has outside the points because several points share it.</summary>
/// <remarks>If a removal is interrupted, its next call does the rest. Each returns why something could not be removed.</remarks>
public interface ISharedData
{
    /// <summary>What the applications need of the points and their changes.</summary>
    Task<ApplicationNeeds> FindNeedsAsync(
        RetentionPolicy policy,
        CatalogListing listing,
        CancellationToken cancellationToken
    );

    /// <summary>Removes the records that had expired at the last call of <see cref="FindNeedsAsync"/>. A new point could take data from them.</summary>
    /// <param name="listing">The one from which the prune was planned.</param>
    /// <param name="lease">The cluster's lease in that store.</param>
    Task<IReadOnlyList<Finding>> ExpireAsync(CatalogListing listing, Lease lease, CancellationToken cancellationToken);

    /// <summary>Removes the data that is no longer needed. That may take hours, so it runs without the cluster's lease.</summary>
    Task<IReadOnlyList<Finding>> PruneAsync(CancellationToken cancellationToken);
}
