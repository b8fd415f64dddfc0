using System.Runtime.ExceptionServices;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.CommandLine.Screens;
using Dr.Infrastructure.Wording;
using Dr.Modules.Sources;
using Dr.Segments;
using Dr.Service.Backups;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Format;

namespace Dr.Service.Commands;

/// <summary>The result of <c>backup --namespace</c>.</summary>
/// <param name="At">The time for <c>--at</c>.</param>
internal sealed record NamespaceReport(
    ClusterName Cluster,
    IReadOnlyList<string> Namespaces,
    DateTimeOffset At,
    IReadOnlyList<VolumeSnapshot> Snapshots,
    IReadOnlyList<Finding> Findings
)
{
    /// <summary>By namespace: its own time for <c>--at</c>.</summary>
    public required IReadOnlyDictionary<string, DateTimeOffset> Moments { get; init; }

    public static async Task<ErrorCode?> RunAsync(
        Invocation invocation,
        BackupComposition composition,
        CaptureBase start,
        string[] spaces,
        string[] accepted,
        CancellationToken cancellationToken
    )
    {
        if (
            accepted.FirstOrDefault(name =>
                !spaces.Any(space => name.StartsWith($"{VolumesFacts.Source}:{space}/", StringComparison.Ordinal))
            ) is
            { } other
        )
        {
            throw new DrException(
                ErrorCode.Usage,
                $"--accept {other} is not a volume of {string.Join(" or ", spaces)}",
                "run the backup without --namespace"
            );
        }

        var report = await invocation.WithProgressAsync(async progress =>
        {
            var (context, _) = await composition.ReadContextAsync(progress, cancellationToken);
            return Of(context, start, await new ManualCaptures(context).RunAsync(spaces, cancellationToken));
        });
        invocation.Write(report, console => console.Show(report.ToScreen(invocation, start.HasChanges)));
        if (report.Findings.Any(finding => finding.IsDamage))
        {
            return ErrorCode.Damaged;
        }

        return report.Findings.Any(finding => finding.IsDegrading) ? ErrorCode.Degraded : null;
    }

    private static NamespaceReport Of(
        SourceContext context,
        CaptureBase start,
        IReadOnlyList<NamespaceCapture> captures
    )
    {
        if (captures.All(capture => capture.Failure is not null))
        {
            ExceptionDispatchInfo.Throw(captures[0].Failure!);
        }

        var findings = captures.SelectMany(capture => capture.AllFindings()).ToList();
        if (start.FindWhyPointIsNeeded(captures.SelectMany(capture => capture.Snapshots())) is { } why)
        {
            findings.Add(
                new Finding(
                    Severity.Warning,
                    Codes.Protection.Partial,
                    $"{context.Cluster}",
                    why,
                    $"run `dr-service backup {context.Cluster}` before you change anything"
                )
            );
        }

        return new(
            context.Cluster,
            [.. captures.Select(capture => capture.Namespace)],
            captures is [var only] ? MomentOf(only, start) : captures.Max(capture => capture.CompletedAt),
            [.. captures.SelectMany(capture => capture.Snapshots())],
            findings
        )
        {
            Moments = captures.ToDictionary(capture => capture.Namespace, capture => MomentOf(capture, start)),
        };
    }

    private static DateTimeOffset MomentOf(NamespaceCapture capture, CaptureBase start) =>
        start.HasDatabaseLogs ? capture.ExactTime() : capture.CompletedAt;

    private Screen ToScreen(Invocation invocation, bool isContinuous)
    {
        var stored = Snapshots.Where(snapshot => !snapshot.IsStale && !snapshot.IsUnbound()).ToList();
        var names = invocation.Problems.Names(stored.Select(NameOf).Order(StringComparer.Ordinal));
        var size = HumanText.Size(stored.Sum(snapshot => snapshot.Bytes));
        return new()
        {
            Facts =
            [
                .. invocation.IsVerbose
                    ? [("cluster", $"{Cluster}"), ("moment", RestoreMoment.Text(At))]
                    : Array.Empty<(string, string)>(),
                ("stored", stored.Count == 0 ? "nothing" : $"{names}; {size}"),
                .. Snapshots
                    .Where(snapshot => snapshot.IsUnbound())
                    .Select(snapshot =>
                        (
                            "no claim",
                            $"volumes:{snapshot.Name} is restored only from a point; for that, run `dr-service backup {Cluster}`"
                        )
                    ),
                .. Snapshots
                    .Where(snapshot => invocation.IsVerbose || snapshot.IsStale)
                    .Select(snapshot => (snapshot.Name, Describe(snapshot))),
            ],
            Problems = [.. invocation.Problems.Of(Findings)],
            Next = [isContinuous ? Rollbacks() : RestoreOfFiles()],
        };
    }

    private NextCommands Rollbacks() =>
        new(
            "To return to these files and objects, run",
            [
                .. Namespaces.Select(space =>
                    $"dr-restore rollback namespace/{space} --at {RestoreMoment.Text(Moments[space])} --cluster {Cluster}"
                ),
            ]
        );

    // Without stored changes, the other objects of a namespace would go back to the last point.
    private NextCommands RestoreOfFiles()
    {
        var items = Snapshots.Where(snapshot => !snapshot.IsUnbound()).Select(NameOf);
        return new(
            "To return to these files, stop the pods that use them, and run",
            $"dr-restore restore {string.Join(' ', items)} --at {RestoreMoment.Text(At)} --overwrite --cluster {Cluster}"
        );
    }

    private static string NameOf(VolumeSnapshot snapshot) => $"pvc/{snapshot.Name}";

    private static string Describe(VolumeSnapshot snapshot) =>
        snapshot.IsStale
            ? $"NOT STORED; its last snapshot is from {HumanText.Time(snapshot.CapturedAt)}"
            : $"{HumanText.Count(snapshot.Files, "file")}, {HumanText.Size(snapshot.Bytes)}; {snapshot.DescribeConsistency()}";
}
