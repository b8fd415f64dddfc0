using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Files;
using Dr.Modules.Topology;
using Dr.Setup.Inventories;
using Spectre.Console;

namespace Dr.Restore.Commands;

internal sealed class InventoryCommand : DrCommand
{
    private readonly Argument<string> _point;
    private readonly Option<string> _cluster;
    private readonly SshOptions _ssh = new();
    private readonly Option<IReadOnlyList<string>> _controlPlanes = Machines(
        "--control-planes",
        "the new control planes of kubeadm, or the new servers of RKE2 or k3s"
    );
    private readonly Option<IReadOnlyList<string>> _etcd = Machines(
        "--etcd",
        "the new machines of etcd members that run as systemd units, alone or as the external etcd of the control planes; with split roles of RKE2 or k3s, the servers with etcd"
    );
    private readonly Option<IReadOnlyList<string>> _workers = Machines("--workers", "the new workers");
    private readonly Option<string> _to = new("--to")
    {
        Description = "the file to write",
        HelpName = "FILE",
        DefaultValueFactory = _ => "inventory.yaml",
    };

    public InventoryCommand(ProgramEnvironment environment)
        : base(environment, "inventory", "Generate the inventory for a cluster from a point and the new addresses.")
    {
        Arguments.Add(_point = RestoreArguments.Point(environment));
        foreach (
            var option in (Option[])
                [_controlPlanes, _workers, _etcd, _to, .. _ssh.All, _cluster = RestoreArguments.Cluster(environment)]
        )
        {
            Options.Add(option);
        }
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new(
                "dr-restore inventory latest --control-planes 10.0.1.11,10.0.1.12,10.0.1.13 --workers 10.0.1.21",
                "name the nodes after the machines' host names"
            ),
            new(
                "dr-restore inventory latest-proven --control-planes cp1=10.0.1.11 --ssh-user ops --sudo",
                "choose the node name and the SSH account"
            ),
            new(
                "dr-restore inventory latest-proven --etcd 10.0.1.11,10.0.1.12,10.0.1.13",
                "rebuild an etcd cluster with its captured settings"
            ),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var controlPlanes = invocation.Value(_controlPlanes) ?? [];
        var workers = invocation.Value(_workers) ?? [];
        var etcd = invocation.Value(_etcd) ?? [];
        var isEtcdAlone = controlPlanes.Count == 0;
        if (isEtcdAlone && (etcd.Count == 0 || workers.Count > 0))
        {
            throw new DrException(
                ErrorCode.Usage,
                "the inventory needs the addresses of --control-planes, or of --etcd alone",
                "use --control-planes and --workers for a Kubernetes cluster, and --etcd for members that run as systemd units"
            );
        }

        var points = Points.Of(invocation, invocation.Value(_cluster));
        var text = invocation.Required(_point);
        var chosen = await invocation.WaitForAsync(
            points.Reader.Description,
            points.OpenForRestoreAsync(
                text,
                isEtcdAlone
                    ? [RestoreParts.Etcd]
                    : [RestoreParts.Etcd, RestoreParts.Kubeadm, RestoreParts.Distribution],
                cancellationToken
            )
        );
        if (chosen.Note is { } note)
        {
            invocation.Warn(note);
        }

        var generator = new InventoryGenerator(_ssh.Read(invocation), invocation.Clock);
        var generated = await (
            isEtcdAlone
                ? generator.GenerateEtcdAsync(chosen.Point, etcd, cancellationToken)
                : generator.GenerateAsync(
                    chosen.Point,
                    points.Opening(),
                    controlPlanes,
                    workers,
                    etcd,
                    cancellationToken
                )
        );
        var file = invocation.PathOf(_to)!;
        // Report an invalid node name now, not during the restore.
        InventoryFile.Parse(generated.Text, file);
        NewFile.Write(file, $"{EditorSchema.Inventory.Line}\n{generated.Text}");
        EditorSchema.Inventory.WriteBeside(file, typeof(InventoryCommand).Assembly);
        var written = new Written(file, chosen.Point.Id, generated.Endpoint, generated.Machines, generated.Notes);
        // A point that is named by its id is usually wanted without the changes that followed it.
        var state = text is PointSelector.Latest or PointSelector.LatestProven
            ? $"{text} --at now"
            : $"{written.Point}";
        var next = string.Join(' ', [state, .. RescueOptions.Repeat(invocation)]);
        invocation.Write(written, console => Show(console, written, isEtcdAlone ? "etcd" : "worker", next));
        return null;
    }

    private static Option<IReadOnlyList<string>> Machines(string name, string what) =>
        new(name)
        {
            Description = $"{what}, comma-separated: each ADDRESS or NAME=ADDRESS",
            HelpName = "ADDRESSES",
            CustomParser = result =>
                [
                    .. result.Tokens.SelectMany(token =>
                        token.Value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                    ),
                ],
        };

    private static void Show(IAnsiConsole console, Written written, string otherRole, string arguments)
    {
        var table = Tables.Create("NODE", "ADDRESS", "ROLE", "REPLACES");
        foreach (var machine in written.Machines)
        {
            table.Row(
                machine.Name,
                machine.Address,
                machine.IsControlPlane ? "control plane"
                    : machine.IsEtcdOnly ? "etcd"
                    : machine.IsSurvivor ? "worker (running)"
                    : otherRole,
                machine.Replaces ?? "-"
            );
        }

        console.Write(table);
        console.WriteLine();
        foreach (var note in written.Notes)
        {
            console.WriteLine(TerminalText.Escape(note));
        }

        console.WriteLine($"Wrote {written.File}. Next:");
        console.WriteLine($"  dr-restore run {arguments} --inventory {written.File}");
    }

    private sealed record Written(
        string File,
        RecoveryPointId Point,
        string Endpoint,
        IReadOnlyList<NewMachine> Machines,
        IReadOnlyList<string> Notes
    );
}
