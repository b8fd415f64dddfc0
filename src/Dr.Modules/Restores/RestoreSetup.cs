using Dr.Infrastructure.KubernetesApi;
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

    public RestoreKind Kind { get; init; } = RestoreKind.Rebuild;

    /// <summary>Set by the application, from the module that provides it.</summary>
    public IHostMeasurer? HostMeasurer { get; init; }

    /// <summary>Set by the application: the login of the distribution that an inventory describes, or null.</summary>
    public Func<Inventory, ClusterLogin?> FindLogin { get; init; } = _ => null;

    /// <summary>Set by the application: one for each module.</summary>
    public IReadOnlyList<ImageSearch> ImageSearches { get; init; } = [];

    /// <summary>What a backup of a cluster needs, with write access to its store. Null if the program makes no rollback.</summary>
    public Func<ClusterName, IBackupContext>? OpenBackup { get; init; }

    /// <summary>With the user's choices as a plan has recorded them. A resume has no options.</summary>
    public RestoreSetup For(RestorePlan plan) => this with { Accepted = plan.Accepted, Kind = plan.Kind };
}

/// <summary>Connects to a cluster as its administrator.</summary>
public delegate Task<ApiClient> ClusterLogin(CancellationToken cancellationToken);

/// <inheritdoc cref="Sources.ISourceModule.FindImagesAsync"/>
public delegate Task<IEnumerable<(string Claim, string Image)>> ImageSearch(
    RestoreSource.FromPoint source,
    IReadOnlyList<string> claims,
    string scratch,
    CancellationToken cancellationToken
);
