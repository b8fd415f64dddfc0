using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;

namespace Dr.Protection;

/// <summary>The findings about one application. They do not repeat what affects all: that backups or proofs have stopped. Pure.</summary>
internal static class ApplicationRules
{
    public static IEnumerable<Finding> Evaluate(ClusterProtection seen, string source, StoredApplication application)
    {
        var own = application.Findings.Where(finding => finding.IsDegrading).ToList();
        var isDamaged = own.Exists(finding => finding.IsDamage) || HasDamagedDatabase(seen, application.Name);
        return !isDamaged && FindDelay(seen, source, application) is { } late ? [late, .. own] : own;
    }

    private static bool HasDamagedDatabase(ClusterProtection seen, string application) =>
        seen.Findings.Any(finding => finding.Code == Codes.Proof.DatabaseDamaged && finding.Application == application);

    private static Finding? FindDelay(ClusterProtection seen, string source, StoredApplication application)
    {
        var points = seen.Past.Where(entry => entry.Point.HasUsable(source)).ToList();
        var proven = points.Find(entry => entry.ControlPlane == PointState.Proven);
        if (IsLeftBehind(seen, application.CompleteAsOf, points.FirstOrDefault()?.Point))
        {
            var cause = application.Findings.FirstOrDefault(finding => finding.IsDegrading);
            return Late(
                seen,
                application.Name,
                $"has had no complete backup for {ProtectionRules.Hours(seen.At - application.CompleteAsOf)}",
                cause?.Hint ?? $"run `dr-service backup {seen.Cluster} --namespace {application.Name}`"
            );
        }
        return IsLeftBehind(seen, application.ProvenAsOf, proven?.Point)
            ? Late(
                seen,
                application.Name,
                $"has no proven backup of the last {ProtectionRules.Hours(seen.At - application.ProvenAsOf)}",
                $"run `dr-service prove {seen.Cluster}` and check its output"
            )
            : null;
    }

    /// <summary>Whether data misses the objective for another reason than the age of the point that should have it.</summary>
    private static bool IsLeftBehind(ClusterProtection seen, DateTimeOffset asOf, RecoveryPoint? point)
    {
        var objective = seen.Objective.RecoveryPoint;
        if (point is null || seen.At - asOf <= objective)
        {
            return false;
        }
        return seen.At - point.StartedAt <= objective || asOf < point.DueAt;
    }

    private static Finding Late(ClusterProtection seen, string application, string what, string hint) =>
        new(
            Severity.Critical,
            Codes.Protection.RpoMissed,
            $"{ClaimName.AllOf(application)}",
            $"{application} {what}; the objective is at most {ProtectionRules.Hours(seen.Objective.RecoveryPoint)}",
            hint
        );
}
