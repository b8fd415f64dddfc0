using Dr.Findings;
using Dr.Leases;

namespace Dr.Retention;

/// <summary>Data that a source keeps in a store outside the points, because several points share it.</summary>
public interface ISharedData
{
    /// <summary>Removes what no point in that store needs. If it is interrupted, the next call does the rest.</summary>
    /// <param name="lease">The cluster's lease in that store.</param>
    /// <returns>Why something could not be removed.</returns>
    Task<IReadOnlyList<Finding>> PruneAsync(Lease lease, CancellationToken cancellationToken);
}
