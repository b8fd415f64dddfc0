using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Measurements;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Machines.Preflight;

internal sealed class HostMeasurer(RestoreSetup setup) : IHostMeasurer
{
    public Task<MachinesReport> MeasureAsync(
        Inventory inventory,
        RestoreSource? origin,
        EtcdSourceFacts? captured,
        CancellationToken cancellationToken
    ) =>
        new MachinesPreflight(HostSet.Of(inventory, setup.Clock), setup, origin?.Keys).RunAsync(
            inventory,
            captured,
            cancellationToken
        );
}
