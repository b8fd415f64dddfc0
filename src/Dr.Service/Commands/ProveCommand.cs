using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Application.Proving;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Hosting;
using Dr.Service.Work;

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
        invocation.Write(report, console => ProofText.Write(console, report, invocation));
        return report.Outcome;
    }
}
