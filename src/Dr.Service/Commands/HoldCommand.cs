using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Pruning;
using Spectre.Console;

namespace Dr.Service.Commands;

internal sealed class HoldCommand : DrCommand
{
    private readonly Argument<string> _cluster;
    private readonly Argument<string> _point;
    private readonly Option<string> _because = ServiceArguments.Because(required: true);

    public HoldCommand(ProgramEnvironment environment)
        : base(environment, "hold", "Protect a recovery point from pruning until it is released.")
    {
        Arguments.Add(_cluster = ServiceArguments.Cluster(environment));
        Arguments.Add(_point = ServiceArguments.Point(environment));
        Options.Add(_because);
        Options.Add(new StoreOption(environment));
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new(
                "dr-service hold production latest-proven --because \"before the upgrade to 1.30\"",
                "keep this point until it is released"
            ),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration();
        var (cluster, point) = invocation.ClusterAndPointOf(configuration, _cluster, _point, null);
        using var composition = new PruneComposition(configuration, cluster, invocation.ProgramEnvironment);
        var hold = await composition.HoldAsync(
            point,
            invocation.Value(_because)!,
            ServiceArguments.Who(invocation.ProgramEnvironment),
            cancellationToken
        );
        invocation.Write(
            hold,
            console =>
            {
                console.Facts(("point", $"{hold.Id}"), ("held by", hold.Who), ("because", hold.Because));
                console.WriteLine();
                console.WriteLine($"The point is kept until you run `dr-service release {cluster.Name} {hold.Id}`.");
            }
        );
        return null;
    }
}
