using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Spectre.Console;

namespace Dr.Application.Status;

/// <summary>The command <c>status</c> of both programs.</summary>
#pragma warning disable CA1010 // why: Command is enumerable only for collection initialisers; it is never iterated.
public sealed class StatusCommand : DrCommand
#pragma warning restore CA1010
{
    private readonly string _program;
    private readonly Argument<string?> _named = new("CLUSTER")
    {
        Description = "its name in dr.yaml; default: all clusters",
        HelpName = "CLUSTER",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string> _cluster = new("--cluster")
    {
        Description = "the same as CLUSTER",
        HelpName = "NAME",
    };

    private readonly Option<string> _namespace = new("--namespace", "-n")
    {
        Description = "show one application, with its claims, databases, restorable moments and commands",
        HelpName = "NAME",
    };

    private readonly Option<bool> _all = new("--all") { Description = "do not shorten long lists" };

    public StatusCommand(ProgramEnvironment environment, string program)
        : base(environment, "status", "Show what is lost if the site is lost now, and how long a restore takes.")
    {
        _program = program;
        Arguments.Add(_named);
        Options.Add(_cluster);
        Options.Add(_namespace);
        Options.Add(_all);
        _named.CompleteFromConfiguration(environment, ConfiguredWords.Clusters);
        _cluster.CompleteFromConfiguration(environment, ConfiguredWords.Clusters);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new($"{_program} status", "exit code 0 if every cluster is protected, and 3 if not"),
            new($"{_program} status -n shop", "the same for one application"),
            new($"{_program} status --json", "for a monitoring system"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration();
        await NoteStoppedServiceAsync(invocation, configuration, cancellationToken);
        var name = invocation.Value(_named) ?? invocation.Value(_cluster);
        if (invocation.Value(_namespace) is { } space)
        {
            var details = await ApplicationReport.ReadAsync(
                invocation,
                configuration,
                configuration.Cluster(name),
                space,
                cancellationToken
            );
            invocation.Write(details, console => ApplicationReportText.Show(console, details, invocation.Value(_all)));
            return details.Application.State == ProtectionState.Protected ? null : ErrorCode.Degraded;
        }

        var summaries = new List<ClusterSummary>();
        foreach (var cluster in name is not null ? [configuration.Cluster(name)] : configuration.Clusters)
        {
            summaries.Add(await ClusterSummary.ReadAsync(invocation, configuration, cluster, cancellationToken));
        }

        if (
            summaries.TrueForAll(summary =>
                summary.State == ProtectionState.Unprotected && summary.Sources.All(source => source.Moment is null)
            )
            && await StoredClusters.DescribeAsync(configuration, null, invocation.ProgramEnvironment, cancellationToken)
                is { } others
        )
        {
            invocation.Note($"hint: {others}");
        }

        var report = new StatusReport(invocation.Clock.GetUtcNow(), summaries);
        invocation.Write(report, console => Show(console, report, configuration, invocation));
        return summaries.TrueForAll(summary => summary.State == ProtectionState.Protected) ? null : ErrorCode.Degraded;
    }

    // The store shows that backups have stopped only when the objective is missed.
    private static async Task NoteStoppedServiceAsync(
        Invocation invocation,
        DrConfiguration configuration,
        CancellationToken cancellationToken
    )
    {
        if (
            InstalledService.Reads(configuration.File)
            && await InstalledService.IsDownAsync(invocation.Clock, cancellationToken)
        )
        {
            invocation.Note("warning: dr-service is not running on this machine, so it takes no backups");
            invocation.Note("hint: unless it was stopped on purpose, see `journalctl -u dr-service`, and start it");
        }
    }

    private void Show(IAnsiConsole console, StatusReport report, DrConfiguration configuration, Invocation invocation)
    {
        ShowClusters(console);
        if (!SmallTerminal.Fits(ShowClusters))
        {
            StatusText.ShowProblems(console, report.Clusters);
        }

        void ShowClusters(IAnsiConsole target)
        {
            foreach (var summary in report.Clusters)
            {
                var options = ApplicationCommands.OptionsFor(
                    configuration,
                    summary.Cluster,
                    ApplicationCommands.GivenIn(invocation)
                );
                StatusText.Show(target, summary, report.At, options, invocation.Value(_all));
            }
        }
    }

    private sealed record StatusReport(DateTimeOffset At, IReadOnlyList<ClusterSummary> Clusters);
}
