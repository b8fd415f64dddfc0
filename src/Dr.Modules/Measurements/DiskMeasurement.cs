using Dr.Infrastructure.Hosts;

namespace Dr.Modules.Measurements;

/// <summary>How long a disk is written to.</summary>
/// <param name="Sync">Small writes, each forced to the disk.</param>
/// <param name="Rounds">Large writes of 8 MiB each, forced to the disk, at most so many.</param>
/// <param name="Budget">No round begins after this time.</param>
public sealed record DiskMeasurement(SyncMeasurement Sync, int Rounds, TimeSpan Budget)
{
    /// <summary>For a separate machine.</summary>
    public static DiskMeasurement Thorough { get; } =
        new(new SyncMeasurement(1000, TimeSpan.FromSeconds(4)), 32, TimeSpan.FromSeconds(3));

    /// <summary>For a sandbox on this machine: only enough to confirm that the disk works.</summary>
    public static DiskMeasurement Brief { get; } =
        new(new SyncMeasurement(200, TimeSpan.FromMilliseconds(500)), 1, TimeSpan.FromSeconds(1));
}
