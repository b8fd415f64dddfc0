using Dr.Application.Configuration;
using Dr.Stores;

namespace Dr.Service.Hosting;

/// <summary>Applies the store's bandwidth limit to this program's reads, as it applies to its backups.</summary>
internal static class BoundedReading
{
    /// <summary>A copy of the configuration in which all reads share that limit.</summary>
    /// <remarks>Reads have their own limiter, so no backup waits for a proof. <c>dr-restore</c> does not use it and runs at full speed.</remarks>
    public static DrConfiguration WithBoundedReading(this DrConfiguration configuration, TimeProvider clock) =>
        configuration.Store.Bandwidth is { } bandwidth
            ? configuration with
            {
                Store = configuration.Store with { Reading = new BandwidthLimiter(bandwidth, clock) },
            }
            : configuration;
}
