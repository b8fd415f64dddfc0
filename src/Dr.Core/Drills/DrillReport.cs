using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Findings;
using Dr.Json;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Recovery;

namespace Dr.Drills;

/// <summary>The evidence of one drill: signed, kept in the store, never changed. Holds nothing that is secret.</summary>
public sealed record DrillReport
{
    public const string FormatName = "dr-drill";

    public string Format { get; init; } = FormatName;

    public string Version { get; init; } = "1.0";

    public required ClusterName Cluster { get; init; }

    /// <summary>What was restored.</summary>
    public required RecoveryPointId Point { get; init; }

    public required Digest ManifestDigest { get; init; }

    /// <summary>When the point was captured.</summary>
    public required DateTimeOffset CapturedAt { get; init; }

    /// <summary>When the drill began.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>The program, its version, and the machine that it ran on.</summary>
    public required CreatedBy By { get; init; }

    /// <summary>The account that ran the drill.</summary>
    public required string HeldBy { get; init; }

    public required DrillPlace Place { get; init; }

    /// <summary>Names of the machines that were restored onto; empty in a sandbox.</summary>
    public required IReadOnlyList<string> Machines { get; init; }

    public required DrillOutcome Outcome { get; init; }

    /// <summary>The total time to read the point, restore it and compare.</summary>
    public required double Seconds { get; init; }

    /// <summary>The time of the restore alone; null if it did not finish.</summary>
    public double? RestoreSeconds { get; init; }

    /// <inheritdoc cref="RestoreReport.ControlPlaneSeconds"/>
    public double? ControlPlaneSeconds { get; init; }

    /// <inheritdoc cref="RestoreReport.Applications"/>
    public IReadOnlyList<RestoredApplication>? Applications { get; init; }

    /// <summary>A sandbox restores only a sample of the volumes. This is the time with all of them; otherwise null.</summary>
    public double? PredictedSeconds { get; init; }

    /// <summary>How long the owners of the cluster accept a restore to take.</summary>
    public required double WantedSeconds { get; init; }

    /// <summary>In the order in which they began.</summary>
    public required IReadOnlyList<DrillStep> Steps { get; init; }

    /// <summary>By part: how much was restored. Used to estimate larger restores.</summary>
    public IReadOnlyDictionary<string, long> Sizes { get; init; } = new Dictionary<string, long>();

    public required IReadOnlyList<CoveredPart> Covered { get; init; }

    public required IReadOnlyList<LeftOut> NotCovered { get; init; }

    /// <summary>The databases of the point, with their checks up to this drill. Null if it has none.</summary>
    public IReadOnlyList<DatabaseStatus>? Databases { get; init; }

    /// <summary>By name: what ran where the cluster was captured, and what it was restored with.</summary>
    public required IReadOnlyDictionary<string, string> Versions { get; init; }

    public required IReadOnlyList<Finding> Findings { get; init; }

    /// <summary>The comparison with the previous drill; null for the first.</summary>
    public DrillComparison? Before { get; init; }

    /// <summary>Null if the drill passed.</summary>
    [JsonIgnore]
    public ErrorCode? Code =>
        Outcome switch
        {
            DrillOutcome.Passed => null,
            DrillOutcome.Incomplete => ErrorCode.Degraded,
            _ => Findings.Any(finding => finding.IsDamage) ? ErrorCode.Damaged : ErrorCode.Failed,
        };

    /// <exception cref="DrException">See <see cref="DocumentFormat.Parse{T}"/>.</exception>
    public static DrillReport Parse(ReadOnlySpan<byte> bytes, string what) =>
        DocumentFormat.Parse<DrillReport>(bytes, FormatName, what);
}

/// <summary>One step as it was timed.</summary>
/// <param name="Step">Its stable id, for example <c>etcd/verify</c>.</param>
/// <param name="Started">Seconds after the drill started.</param>
/// <param name="Result">What it achieved, or why it failed.</param>
public sealed record DrillStep(
    string Step,
    string Title,
    [property: JsonPropertyName("begun")] double Started,
    double Seconds,
    string Result,
    bool Passed
);

public enum DrillPlace
{
    /// <summary>Servers on the machine that ran the drill.</summary>
    Sandbox,

    /// <summary>Machines of their own.</summary>
    Rehearsal,
}

public enum DrillOutcome
{
    /// <summary>All data of the point were restored and are those that were captured.</summary>
    Passed,

    /// <summary>It finished, but not all data was restored and compared.</summary>
    Incomplete,

    /// <summary>What was restored is not what was captured, or there was nothing to compare: a step failed.</summary>
    Failed,
}
