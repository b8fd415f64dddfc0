using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Findings;
using Dr.Manifests;

namespace Dr.Capture;

/// <summary>The result of one backup.</summary>
public sealed record BackupReport(
    RecoveryPointId Id,
    ClusterName Cluster,
    bool Degraded,
    long StoredSize,
    long Size,
    Digest ManifestDigest,
    double Seconds,
    IReadOnlyList<Finding> Findings,
    IReadOnlyList<LeftOut> LeftOut,
    IReadOnlyList<string> Gaps,
    IReadOnlyList<string> Missing
)
{
    /// <summary>Null for exit code 0.</summary>
    [JsonIgnore]
    public ErrorCode? Outcome =>
        Findings.Any(finding => finding.IsDamage) ? ErrorCode.Damaged
        : Degraded ? ErrorCode.Degraded
        : null;

    public static BackupReport Of(RecoveryPoint point, TimeSpan took) =>
        new(
            point.Id,
            point.Cluster,
            point.IsDegraded,
            point.StoredSize,
            point.Size,
            point.ManifestDigest,
            took.TotalSeconds,
            point.Manifest.Findings,
            point.Manifest.LeftOut,
            point.Gaps,
            point.Missing
        );
}
