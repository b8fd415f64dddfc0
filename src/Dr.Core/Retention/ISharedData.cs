using Dr.Catalogs;
using Dr.Findings;
using Dr.Leases;
using Dr.Manifests;

namespace Dr.Retention;

/// <summary>Data that a source keeps in a store outside the points, because several points share it.</summary>
/// <remarks>If a method is interrupted, its next call does the rest. Each returns why something could not be removed.</remarks>
public interface ISharedData
{
    /// <summary>The points with which the records that stay are restored.</summary>
    Task<IReadOnlyList<PointReference>> FindBasesAsync(
        RetentionPolicy policy,
        Catalog catalog,
        CancellationToken cancellationToken
    );

    /// <summary>Removes the expired records from which a new point could take data.</summary>
    /// <param name="lease">The cluster's lease in that store.</param>
    Task<IReadOnlyList<Finding>> ExpireAsync(RetentionPolicy policy, Lease lease, CancellationToken cancellationToken);

    /// <summary>Removes the data that is no longer needed. That may take hours, so it runs without the cluster's lease.</summary>
    Task<IReadOnlyList<Finding>> PruneAsync(CancellationToken cancellationToken);
}
