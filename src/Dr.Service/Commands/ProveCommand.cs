using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Application.Proving;
using Dr.Application.Status;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Service.Hosting;
using Dr.Service.Work;
using Spectre.Console;

namespace Dr.Service.Commands;

internal sealed class ProveCommand : DrCommand
{
    private readonly Argument<string> _cluster;
    private readonly Argument<string> _point = new("POINT")
    {
        Description = $"{PointSelector.Help}; default: {PointSelector.Latest}",
        HelpName = "POINT",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public ProveCommand(ProgramEnvironment environment)
        : base(
            environment,
            "prove",
            "Restore a recovery point into a temporary sandbox on this machine and compare the data."
        )
    {
        Arguments.Add(_cluster = ServiceArguments.Cluster(environment));
        Arguments.Add(_point);
        Options.Add(new StoreOption(environment));
        _point.CompleteFromConfiguration(environment, ConfiguredWords.Points);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-service prove production", "test a restore of the newest point"),
            new("dr-service prove production 20261122T020000Z-7f3a9c", "test a restore of this point"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration().WithLimits(invocation.ProgramEnvironment.Clock);
        var (cluster, point) = invocation.ClusterAndPointOf(configuration, _cluster, _point, PointSelector.Latest);
        using var proof = new PointProof(configuration, cluster, ServiceIdentity.Name, invocation.ProgramEnvironment);
        var report = await invocation.WithProgressAsync(progress => proof.RunAsync(point, progress, cancellationToken));
        invocation.Write(report, console => Show(console, report));
        return report.Outcome;
    }

    private static void Show(IAnsiConsole console, ProofReport report)
    {
        var trial = report.Trial;
        console.Facts([
            ("point", $"{report.Id}"),
            ("cluster", $"{report.Cluster}"),
            .. trial.Restore is { } restore
                ? [("restore took", HumanText.Duration(TimeSpan.FromSeconds(restore.Seconds)))]
                : Array.Empty<(string, string)>(),
            .. trial.Covered.Select(part => (part.Part, part.Text)),
            .. trial.Rows.Where(row => row.Database is not null).Select(row => (row.Source, row.Describe())),
            .. trial.NotCovered.Select(part => (part.What, $"not tried: {part.Why}")),
            .. (report.Changes?.Covered ?? []).Select(part => ($"changes of {part.Part}", part.Text)),
            ("outcome", report.Headline),
        ]);
        console.Findings(report.Findings);
    }
}
