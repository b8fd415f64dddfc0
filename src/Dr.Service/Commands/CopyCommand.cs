using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Copies;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Runs;
using Dr.Service.Copying;
using Dr.Service.Hosting;
using Spectre.Console;

namespace Dr.Service.Commands;

internal sealed class CopyCommand : DrCommand
{
    private readonly Argument<string> _cluster;
    private readonly Option<string> _from = new("--from")
    {
        Description = "the copy to read, in order to refill the primary store; default: the primary",
        HelpName = "NAME",
    };
    private readonly Option<string> _to = new("--to")
    {
        Description = "the store to write; default: every copy, or with --from the primary",
        HelpName = "NAME",
    };

    private readonly StoreAsOfOption _asOf = new();

    public CopyCommand(ProgramEnvironment environment)
        : base(environment, "copy", "Copy what is new in the primary store to its copies, or refill it from one.")
    {
        Arguments.Add(_cluster = ServiceArguments.Cluster(environment));
        foreach (var option in new[] { _from, _to })
        {
            option.CompleteFromConfiguration(environment, ConfiguredWords.Stores);
            Options.Add(option);
        }

        Options.Add(_asOf);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-service copy production", "bring every copy up to date"),
            new("dr-service copy production --from offsite", "refill an empty primary store"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration().WithLimits(invocation.Clock);
        var cluster = invocation.ClusterOf(configuration, _cluster).Name;
        var from = configuration.Using(invocation.Value(_from));
        var targets = Targets(from, invocation.Value(_to));
        from = _asOf.Apply(from, invocation);
        var results = await invocation.WithProgressAsync(async progress =>
            await targets
                .ToAsyncEnumerable()
                .Select(
                    async (to, stop) =>
                        await CopyAsync(from, to, cluster, invocation.ProgramEnvironment, progress, stop)
                )
                .ToListAsync(cancellationToken)
        );
        if (results.TrueForAll(result => result.Failure is not null))
        {
            throw results[0].Failure!;
        }

        var view = new CopyView(cluster, from.StoreName, [.. results.Select(result => result.Copied)]);
        invocation.Write(view, console => Show(console, view));
        var findings = view.Stores.SelectMany(store => store.Findings).ToList();
        return findings.Exists(finding => finding.IsDamage) ? ErrorCode.Damaged
            : findings.Exists(finding => finding.IsDegrading) ? ErrorCode.Degraded
            : null;
    }

    private static List<DrConfiguration> Targets(DrConfiguration from, string? to)
    {
        List<DrConfiguration> targets =
            to is not null || from.Original is not null
                ? [from.Using(to)]
                : [.. from.Copies.Select(copy => from.Using(copy.Name))];
        return targets switch
        {
            [] => throw new DrException(
                ErrorCode.Usage,
                $"{from.File} has no copies",
                "add a store under `copies`; see docs/guides/copies.md"
            ),
            [var only] when only.StoreName == from.StoreName => throw new DrException(
                ErrorCode.Usage,
                $"cannot copy the store '{from.StoreName}' to itself",
                "name another store with --from or --to"
            ),
            _ => targets,
        };
    }

    // A store that fails must not keep the others from being served.
    private static async Task<(CopiedStore Copied, DrException? Failure)> CopyAsync(
        DrConfiguration from,
        DrConfiguration to,
        ClusterName cluster,
        ProgramEnvironment environment,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        using var composition = new CopyComposition(from, to, cluster, environment, progress);
        var report = new CopyReport();
        try
        {
            // The changes of the control plane must not wait for the volumes either.
            var points = await composition.Points.RunAsync(
                async () => report = report.Add(await composition.Segments.RunAsync(cancellationToken)),
                cancellationToken
            );
            report = points.Add(report with { Findings = [.. report.Findings.Distinct()] });
            report = report.Add(
                new CopyReport { Findings = composition.Points.Vanished is { } vanished ? [vanished] : [] }
            );
            if (from.Original is not null)
            {
                // A refill must not look complete if its source hides points, or has some that cannot be read.
                var hidden = await HiddenPointsCheck.RunAsync(
                    from,
                    cluster,
                    environment,
                    _ => true,
                    cancellationToken,
                    newestOnly: !from.Store.Settings.LocksObjects
                );
                report = report.Add(
                    new CopyReport
                    {
                        Findings = [.. composition.Points.Unreadable, .. hidden is null ? [] : new[] { hidden }],
                    }
                );
            }

            return (CopiedStore.Of(to.StoreName, report, composition.Points.Newest), null);
        }
        catch (DrException failure) when (!cancellationToken.IsCancellationRequested)
        {
            var finding = Finding.Of(Severity.Warning, Codes.Copy.Failed, to.StoreName, failure);
            report = report.Add(new CopyReport { Findings = [finding] });
            return (CopiedStore.Of(to.StoreName, report, composition.Points.Newest), failure);
        }
    }

    private static void Show(IAnsiConsole console, CopyView view)
    {
        console.Facts([.. view.Stores.Select(store => (store.Name, Describe(store)))]);
        console.Findings([.. view.Stores.SelectMany(store => store.Findings)]);
    }

    private static string Describe(CopiedStore store) =>
        store.Findings.Any(finding => finding.Code == Codes.Copy.Failed)
            ? "FAILED"
            : $"copied {HumanText.Count(store.Points.Count, "point")} and {HumanText.Count(store.Segments, "segment")}, {HumanText.Size(store.Bytes)}"
                + (store.Newest is { } newest ? $"; its newest point is {newest}" : "; it has no points")
                + (store.Expired > 0 ? $"; {store.Expired} left out, which its retention would remove" : "");

    private sealed record CopyView(ClusterName Cluster, string From, IReadOnlyList<CopiedStore> Stores);

    private sealed record CopiedStore(
        string Name,
        RecoveryPointId? Newest,
        IReadOnlyList<RecoveryPointId> Points,
        int Expired,
        long Segments,
        long Bytes,
        IReadOnlyList<Finding> Findings
    )
    {
        public static CopiedStore Of(string name, CopyReport report, RecoveryPointId? newest) =>
            new(name, newest, report.Points, report.Expired, report.Segments, report.Bytes, report.Findings);
    }
}
