using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.CommandLine.Screens;
using Dr.Service.Backups;
using Dr.Service.Hosting;
using Dr.Stores;

namespace Dr.Service.Commands;

internal sealed class BackupCommand : DrCommand
{
    private readonly Argument<string> _cluster;

    private readonly Option<string[]> _accept = new("--accept")
    {
        Description =
            "take the present state of a source, a volume or the store as good, for example after a deliberate deletion; repeatable",
        HelpName = "SOURCE[:NAME]",
    };

    private readonly Option<string[]> _namespace = new("--namespace", "-n")
    {
        Description =
            "back up only the volumes of this namespace, without a new point, for example before a risky change; repeatable",
        HelpName = "NAME",
    };

    public BackupCommand(ProgramEnvironment environment)
        : base(
            environment,
            "backup",
            "Create a recovery point of a cluster. If a source fails, the point contains the others."
        )
    {
        Arguments.Add(_cluster = ServiceArguments.Cluster(environment));
        Options.Add(_accept);
        Options.Add(_namespace);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-service backup production", "back up the cluster named production in dr.yaml"),
            new("dr-service backup production --json | jq -r .id", "print the id of the new point"),
            new(
                "dr-service backup production --namespace shop",
                "back up the volumes of shop, and print the time for --at"
            ),
            new(
                "dr-service backup production --accept volumes:shop/data",
                "accept that this volume is now empty, has moved, or has no disk of its own"
            ),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration().WithLimits(invocation.Clock);
        var cluster = invocation.ClusterOf(configuration, _cluster);
        var accepted = (invocation.Value(_accept) ?? []).ToLookup(item => item.Split(':')[0] == KnownPoints.AcceptName);
        var stores = accepted[true]
            .Select(item => configuration.Using(item.Split(':', 2).ElementAtOrDefault(1)))
            .ToList();

        using var composition = new BackupComposition(configuration, cluster, invocation.ProgramEnvironment)
        {
            Accepted = [.. accepted[false]],
        };
        if (invocation.Value(_namespace) is [_, ..] spaces)
        {
            using var points = new ConfiguredPoints(configuration, cluster, invocation.ProgramEnvironment);
            return await NamespaceReport.RunAsync(
                invocation,
                composition,
                await CaptureBase.ReadAsync(points, cluster, invocation.Clock, cancellationToken),
                spaces,
                invocation.Value(_accept) ?? [],
                cancellationToken
            );
        }

        // A manual backup always creates a point, even if another run has just created one.
        var report = await invocation.WithProgressAsync(progress =>
            composition.RunAsync(inspection: null, progress, cancellationToken)
        );
        foreach (var options in stores.Select(store => store.Store))
        {
            var store = ConfiguredStore.Open(options, invocation.ProgramEnvironment);
            using var connections = store as IDisposable;
            await StoreMarkers.AddAsync(
                store,
                new StoreLayout(options.Prefix, cluster.Name),
                StoreMarkers.Accepted,
                $"{report.Id}",
                cancellationToken
            );
        }

        var vanished = await composition.CheckKnownPointsAsync(cancellationToken);
        report = vanished is null ? report : report with { Findings = [vanished, .. report.Findings] };
        invocation.Write(report, console => console.Show(BackupText.Of(report, invocation)));
        return report.Outcome ?? (vanished is null ? null : ErrorCode.Degraded);
    }
}
