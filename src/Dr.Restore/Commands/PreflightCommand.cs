using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Recovery;
using Dr.Restore.Views;

namespace Dr.Restore.Commands;

internal sealed class PreflightCommand : DrCommand
{
    private readonly Option<string> _inventory = RestoreArguments.Inventory();
    private readonly Option<string> _point = new("--point")
    {
        Description = "also grade the machines against what this point needs",
        HelpName = "POINT",
    };

    private readonly Option<IReadOnlyList<string>> _only;
    private readonly Option<IReadOnlyList<string>> _accept = RestoreArguments.Accept();
    private readonly Option<bool> _inPlace = RestoreArguments.InPlace();
    private readonly Option<bool> _rehearsal = RestoreArguments.Rehearsal();
    private readonly Option<string> _cluster;

    public PreflightCommand(ProgramEnvironment environment)
        : base(environment, "preflight", "Check the machines of an inventory and their network. Leaves nothing behind.")
    {
        Options.Add(_inventory);
        Options.Add(_point);
        Options.Add(_only = RestoreArguments.Only(environment));
        Options.Add(_accept);
        Options.Add(_inPlace);
        Options.Add(_rehearsal);
        Options.Add(_cluster = RestoreArguments.Cluster(environment));
        _point.CompleteFromConfiguration(environment, ConfiguredWords.Points);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore preflight --inventory inventory.yaml", "check that the machines are fit for a restore"),
            new(
                "dr-restore preflight --inventory inventory.yaml --point latest",
                "check them against the newest point"
            ),
            new("dr-restore preflight --inventory inventory.yaml --only mysql", "check only Rancher's database server"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        using var composition = new RestoreComposition(invocation)
        {
            Kind = RestoreKind.Of(invocation.Value(_inPlace), invocation.Value(_rehearsal)),
            Accepted = invocation.Value(_accept) ?? [],
        };
        var inventory = composition.ReadInventory(_inventory);
        var source = invocation.Value(_point) is { } point
            ? await composition.SourceAsync(
                point,
                null,
                invocation.Value(_cluster),
                inventory.Cluster,
                invocation.Parts().NeededBy(inventory, invocation.Value(_only) ?? []),
                atMoment: null,
                cancellationToken
            )
            : null;
        var report = await invocation.WithProgressAsync(progress =>
            composition
                .Restoring(progress)
                .PreflightAsync(inventory, source, invocation.Value(_only) ?? [], cancellationToken)
        );
        invocation.Write(report, console => PreflightText.Write(console, report));
        return report.Refused ? ErrorCode.Failed
            : report.Findings.Any(finding => finding.IsDegrading) ? ErrorCode.Degraded
            : null;
    }
}
