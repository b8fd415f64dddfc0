using Dr.Application.Configuration;
using Dr.Stores;

namespace Dr.Service.Hosting;

/// <summary>Applies the bandwidth of each store to all traffic of this program. <c>dr-restore</c> runs at full speed.</summary>
internal static class BandwidthLimits
{
    /// <summary>A copy of the configuration in which all connections to a store share its limits.</summary>
    public static DrConfiguration WithLimits(this DrConfiguration configuration, TimeProvider clock) =>
        configuration with
        {
            Store = Limited(configuration.Store, clock),
            Copies = [.. configuration.Copies.Select(copy => copy with { Store = Limited(copy.Store, clock) })],
        };

    private static StoreOptions Limited(StoreOptions store, TimeProvider clock) =>
        store.Bandwidth is { } bandwidth ? store with { Limits = new StoreLimits(bandwidth, clock) } : store;
}
