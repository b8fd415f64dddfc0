using Dr.Modules.Measurements;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Modules.Restores;

/// <summary>Measures and grades the hosts of an inventory. One module provides it, for the preflights of all parts.</summary>
public interface IHostMeasurer
{
    /// <param name="origin">Says which keys the hosts get; null if that is not known.</param>
    /// <param name="captured">The cluster that the hosts are compared with; null if it is not known.</param>
    Task<MachinesReport> MeasureAsync(
        Inventory inventory,
        RestoreSource? origin,
        EtcdSourceFacts? captured,
        CancellationToken cancellationToken
    );
}
