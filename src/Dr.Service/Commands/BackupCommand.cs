using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Capture;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Service.Backups;
using Dr.Sources.Kubernetes.Selection;
using Spectre.Console;

namespace Dr.Service.Commands;

internal sealed class BackupCommand : DrCommand
{
    private readonly Argument<string> _cluster;

    private readonly Option<string[]> _accept = new("--accept")
    {
        Description =
            "take the present state of this item as good, for example a volume that was emptied on purpose; repeatable",
        HelpName = "SOURCE[:NAME]",
    };

    public BackupCommand(Surroundings surroundings)
        : base(
            surroundings,
            "backup",
            "Create a recovery point of a cluster. If a source fails, the point contains the others."
        )
    {
        Arguments.Add(_cluster = ServiceArguments.Cluster(surroundings));
        Options.Add(_accept);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-service backup production", "back up the cluster named production in dr.yaml"),
            new("dr-service backup production --json | jq -r .id", "print the id of the new point"),
            new(
                "dr-service backup production --accept volumes:shop/data",
                "accept that this volume is now empty, has moved, or has no disk of its own"
            ),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration();
        var cluster = configuration.Cluster(invocation.Required(_cluster));
        var accepted = invocation.Value(_accept) ?? [];
        if (
            accepted.FirstOrDefault(item => cluster.Sources.All(source => source.Name != item.Split(':')[0])) is
            { } unknown
        )
        {
            throw new DrException(
                ErrorCode.Usage,
                $"--accept {unknown} names no source of cluster {cluster.Name}",
                "copy the value from the hint of the finding, for example volumes:shop/data"
            );
        }
        var pace = BackupComposition.PaceOf(configuration, invocation.Surroundings);
        using var composition = new BackupComposition(configuration, cluster, invocation.Surroundings, pace)
        {
            Accepted = accepted,
        };
        // A manual backup always creates a point, even if another run has just created one.
        var report = await invocation.WithProgressAsync(progress =>
            composition.RunAsync(look: null, progress, cancellationToken)
        );
        invocation.Write(report, screen => Show(screen, report));
        return report.Outcome;
    }

    private static void Show(IAnsiConsole screen, BackupReport report)
    {
        screen.Facts(
            ("point", $"{report.Id}"),
            ("cluster", $"{report.Cluster}"),
            (
                "state",
                report.Degraded
                    ? $"stored, {PointGaps.Describe(report.Gaps, report.Missing) ?? "degraded"}; see the findings"
                    : "stored: read back and equal to what was sent"
            ),
            ("size", HumanText.Size(report.Size)),
            ("took", HumanText.Duration(TimeSpan.FromSeconds(report.Seconds))),
            ("manifest", $"{report.ManifestDigest}")
        );
        screen.Findings(report.Findings);
        if (report.LeftOut.Count > 0)
        {
            screen.Heading("Left out");
            screen.Facts([.. LeftOutTally.Shorten(report.LeftOut).Select(left => (left.What, left.Why))]);
        }

        screen.WriteLine();
        screen.WriteLine("Next, on a machine that has an identity:");
        screen.WriteLine($"  dr-restore verify {report.Id} --cluster {report.Cluster} --depth opened");
    }
}
