using Dr.Modules.Measurements;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Runs;

namespace Dr.Modules.Restores;

/// <summary>What a restore needs from its host program.</summary>
/// <param name="RunsFolder">Holds each run's plan, journal and, while it runs, the decrypted snapshot. Must be private and large enough.</param>
/// <param name="Random">For the ids of runs, new keys, and data that cannot be compressed.</param>
public sealed record RestoreSetup(
    string RunsFolder,
    TimeProvider Clock,
    IRandomSource Random,
    IProgress<RunEvent> Progress
)
{
    /// <summary>How long members may take to become ready, in addition to the time for their data size.</summary>
    /// <value>60 seconds.</value>
    public TimeSpan ReadyWithin { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>How this machine's disk is measured before a restore onto local hosts.</summary>
    public DiskMeasurement SandboxDisk { get; init; } = DiskMeasurement.Brief;

    /// <summary>The findings that the user has accepted, see <see cref="Dr.Modules.Measurements.Acceptance"/>.</summary>
    public IReadOnlyList<string> Accepted { get; init; } = [];

    /// <summary>See <see cref="RestorePlan.IsRehearsal"/>.</summary>
    public bool IsRehearsal { get; init; }

    /// <summary>Whether the old cluster runs on the same machines and may be stopped, see <see cref="RestorePlan.InPlace"/>.</summary>
    public bool InPlace { get; init; }

    /// <summary>The user has named single items, so the plan need not explain why other parts are left out.</summary>
    public bool IsTargeted { get; init; }

    /// <summary>Set by the application, from the module that provides it.</summary>
    public IHostMeasurer? HostMeasurer { get; init; }
}
