using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Manifests;
using Dr.Service.Pruning;
using Spectre.Console;

namespace Dr.Service.Commands;

internal sealed class ReleaseCommand : DrCommand
{
    private readonly Argument<string> _cluster;
    private readonly Argument<string> _point = new("POINT")
    {
        Description = "an id or its unique prefix or suffix, or a UTC date (2026-12-24)",
        HelpName = "POINT",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string> _because = ServiceArguments.Because(required: false);

    private readonly Option<bool> _replaced = new("--replaced-cluster")
    {
        Description = "give up the last state of the replaced cluster that has this point; its holds stay",
    };

    public ReleaseCommand(ProgramEnvironment environment)
        : base(
            environment,
            "release",
            "Release all holds on a recovery point, or the last state of a replaced cluster."
        )
    {
        Arguments.Add(_cluster = ServiceArguments.Cluster(environment));
        Arguments.Add(_point);
        Options.Add(_because);
        Options.Add(_replaced);
        Options.Add(new StoreOption(environment));
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new(
                "dr-service release production 20261122T020000Z-7f3a9c",
                "allow the next prune to remove the point if no rule keeps it"
            ),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration();
        var (cluster, point) = invocation.ClusterAndPointOf(configuration, _cluster, _point, null);
        using var composition = new PruneComposition(configuration, cluster, invocation.ProgramEnvironment);
        var id = await composition.IdentifyAsync(point, cancellationToken);
        var because = invocation.Value(_because) ?? "no reason was given";
        var who = ServiceArguments.Who(invocation.ProgramEnvironment);
        if (invocation.Value(_replaced))
        {
            var replaced = await composition.ReleaseClusterAsync(id, because, who, cancellationToken);
            invocation.Write(
                new Released(id, []) { ReplacedCluster = replaced },
                console =>
                    console.WriteLine(
                        $"Released the replaced cluster. Its points up to {replaced.LastPoint} now expire like any others."
                    )
            );
            return null;
        }
        var ended = await composition.ReleaseAsync(id, because, who, cancellationToken);
        invocation.Write(new Released(id, ended), console => Show(console, id, ended));
        return null;
    }

    private static void Show(IAnsiConsole console, RecoveryPointId id, IReadOnlyList<Hold> ended)
    {
        console.WriteLine($"Released {id}. It was:");
        foreach (var hold in ended)
        {
            console.WriteLine($"  {hold}");
        }
    }

    private sealed record Released(RecoveryPointId Id, IReadOnlyList<Hold> Ended)
    {
        /// <summary>Null without <c>--replaced-cluster</c>.</summary>
        public ClusterLife? ReplacedCluster { get; init; }
    }
}
