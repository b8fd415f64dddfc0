using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Retention;
using Dr.Service.Hosting;
using Dr.Service.Pruning;
using Spectre.Console;

namespace Dr.Service.Commands;

internal sealed class PruneCommand : DrCommand
{
    private readonly Argument<string> _cluster;
    private readonly Option<bool> _dryRun = new("--dry-run")
    {
        Description = "show what would be removed, and remove nothing",
    };
    private readonly Option<bool> _unattended = new("--unattended")
    {
        Description = "for a nightly cron job: warn for three days before removing many points",
    };

    public PruneCommand(ProgramEnvironment environment)
        : base(environment, "prune", "Remove the recovery points that no retention rule keeps.")
    {
        Arguments.Add(_cluster = ServiceArguments.Cluster(environment));
        Options.Add(_dryRun);
        Options.Add(_unattended);
        Options.Add(new StoreOption(environment));
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-service prune production --dry-run", "show which points would be kept, and why"),
            new("dr-service prune production", "remove what no rule keeps"),
            new("dr-service prune production --unattended", "the same from cron, without a review of the plan"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration().WithLimits(invocation.Clock);
        var cluster = invocation.ClusterOf(configuration, _cluster);
        using var composition = new PruneComposition(configuration, cluster, invocation.ProgramEnvironment);
        return invocation.Value(_dryRun)
            ? await ShowAsync(invocation, composition, cancellationToken)
            : await PruneAsync(invocation, composition, RemoveAsync);

        // Since yesterday, because cron runs once a night however many points expired during the day.
        Task<PruneReport> RemoveAsync(Pruner pruner) =>
            invocation.Value(_unattended)
                ? new UnattendedPrune(configuration.StoreState).RunAsync(
                    pruner,
                    cluster,
                    last: invocation.Clock.GetUtcNow().AddDays(-1),
                    cancellationToken
                )
                : pruner.RunAsync(int.MaxValue, cancellationToken);
    }

    private static async Task<ErrorCode?> ShowAsync(
        Invocation invocation,
        PruneComposition composition,
        CancellationToken cancellationToken
    )
    {
        var plan = await invocation.WithProgressAsync(progress =>
            composition.Pruner(progress).PlanAsync(cancellationToken)
        );
        invocation.Write(
            plan,
            console =>
            {
                console.Plan(plan);
                console.Findings(plan.Findings);
                console.WriteLine();
                console.WriteLine(
                    $"Nothing was removed. {plan.Going.Count()} of {plan.Decisions.Count} would be removed."
                );
            }
        );
        return plan.Findings.Any(finding => finding.IsDegrading) ? ErrorCode.Degraded : null;
    }

    private async Task<ErrorCode?> PruneAsync(
        Invocation invocation,
        PruneComposition composition,
        Func<Pruner, Task<PruneReport>> prune
    )
    {
        var report = await invocation.WithProgressAsync(progress => prune(composition.Pruner(progress)));
        invocation.Write(
            report,
            console =>
            {
                // cron mails the output, and the same table every morning would be noise.
                if (!invocation.Value(_unattended))
                {
                    console.Plan(report.Plan);
                }

                console.Findings(report.Findings);
                console.WriteLine();
                console.WriteLine($"{PruneText.Summary(report)}.");
            }
        );
        return report.Code();
    }
}
