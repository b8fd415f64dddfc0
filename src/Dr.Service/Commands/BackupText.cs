using Dr.Capture;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.CommandLine.Screens;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Service.Commands;

/// <summary>The result of a backup, for the user. Pure.</summary>
internal static class BackupText
{
    public static Screen Of(BackupReport report, Invocation invocation)
    {
        var state = report.Degraded
            ? $"stored, {PointGaps.Describe(report.Gaps, report.Missing) ?? "degraded"}"
            : "stored: read back and equal to what was sent";
        var problems = invocation.Problems;
        var leftOut = report
            .LeftOut.Where(IsNotable)
            .Where(left => invocation.IsVerbose || !report.Findings.Any(finding => finding.Subject == left.What))
            .GroupBy(left => left.Why, left => left.What)
            .Select(cause => ("left out", $"{problems.Names(cause)}: {cause.Key}"));
        (string, string)[] details = [("cluster", $"{report.Cluster}"), ("manifest", $"{report.ManifestDigest}")];
        return new()
        {
            Facts =
            [
                ("point", $"{report.Id}"),
                ("state", state),
                ("size", HumanText.Size(report.Size)),
                .. invocation.IsVerbose
                    ? [.. details, ("took", HumanText.Duration(TimeSpan.FromSeconds(report.Seconds)))]
                    : Array.Empty<(string, string)>(),
                .. leftOut,
            ],
            Problems = [.. problems.Of(report.Findings)],
            Next =
            [
                report.Degraded
                    ? new("When you have fixed that", $"dr-service backup {report.Cluster}")
                    : new("To test a restore of it", $"dr-service prove {report.Cluster}"),
            ],
        };
    }

    // The others are the same every night, and need no action.
    private static bool IsNotable(LeftOut left) =>
        !LeftOutTally.IsRoutine(left) && !left.What.StartsWith($"{RestoreParts.Etcd}/", StringComparison.Ordinal);
}
