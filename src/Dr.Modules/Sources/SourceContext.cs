using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Randomness;
using Dr.Runs;

namespace Dr.Modules.Sources;

/// <summary>What a source is given for a capture or a check.</summary>
/// <param name="Recent">The cluster's points of the last days, newest first.</param>
/// <param name="State">The state directory.</param>
/// <param name="Variable">Reads the environment.</param>
public sealed record SourceContext(
    ClusterName Cluster,
    IReadOnlyList<RecoveryPoint> Recent,
    string State,
    TimeProvider Clock,
    IRandomSource Random,
    Func<string, string?> Variable,
    IProgress<RunEvent> Progress
) : IBackupContext
{
    /// <summary>Bytes a second that the store takes; null if unlimited.</summary>
    public long? Bandwidth { get; init; }

    /// <summary>The names of all sources that are configured for the cluster.</summary>
    public IReadOnlyList<string> Sources { get; init; } = [];

    /// <summary>Those sources themselves, so that one can use the logins of another.</summary>
    public IReadOnlyList<IConfiguredSource> Configured { get; init; } = [];

    /// <summary>Set for a capture and a check.</summary>
    public SourceStorage? Storage { get; init; }

    public SourceStorage RequiredStorage => Storage ?? throw new InvalidOperationException("this needs the store");

    /// <summary>Where the stock programs are installed.</summary>
    public ProofOptions Programs { get; init; } = new();

    /// <summary>What the user accepts in its present state, each as <c>SOURCE</c> or <c>SOURCE:NAME</c>.</summary>
    public IReadOnlyList<string> Accepted { get; init; } = [];

    /// <summary>Set for a backup by the service.</summary>
    public CaptureJobs? Jobs { get; init; }

    public RecoveryPoint? Newest => Recent.FirstOrDefault();

    /// <summary>The newest point in which that source did not fail.</summary>
    public RecoveryPoint? NewestWith(string source) => Recent.FirstOrDefault(point => !point.Missing.Contains(source));
}
