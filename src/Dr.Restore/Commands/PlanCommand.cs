using System.CommandLine;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Recovery;
using Dr.Restore.Views;
using Spectre.Console;

namespace Dr.Restore.Commands;

internal sealed class PlanCommand : DrCommand
{
    private readonly OriginOptions _origin;
    private readonly Option<string> _inventory = RestoreArguments.Inventory();
    private readonly ScopeOptions _scope;
    private readonly Option<bool> _inPlace = RestoreArguments.InPlace();
    private readonly Option<bool> _rehearsal = RestoreArguments.Rehearsal();
    private readonly Option<IReadOnlyList<string>> _replace = new("--replace")
    {
        Description = "instead of POINT: the dead members that `replace` would replace, comma-separated",
        HelpName = "MEMBER",
        DefaultValueFactory = _ => [],
        CustomParser = result => [.. result.Tokens.SelectMany(token => token.Value.Split(','))],
    };

    private readonly Option<bool> _diagram = new("--diagram")
    {
        Description = "print the steps and their dependencies as a Mermaid flowchart",
    };

    public PlanCommand(ProgramEnvironment environment)
        : base(environment, "plan", "Show what `run` or `replace` would do, and why, without changing anything.")
    {
        _origin = new OriginOptions(this, environment);
        Options.Add(_inventory);
        _scope = new ScopeOptions(this, environment);
        Options.Add(_inPlace);
        Options.Add(_rehearsal);
        Options.Add(_replace);
        Options.Add(_diagram);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore plan latest --inventory inventory.yaml", "show what would be destroyed and created"),
            new(
                "dr-restore plan --from-file snapshot.db --inventory inventory.yaml",
                "plan a restore from an etcdctl snapshot or a mariadb-dump file"
            ),
            new("dr-restore plan --replace node3 --inventory inventory.yaml", "show what `replace node3` would do"),
            new("dr-restore plan latest --inventory inventory.yaml --diagram > plan.mmd", "write a diagram for a wiki"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        using var composition = new RestoreComposition(invocation)
        {
            Kind = RestoreKind.Of(invocation.Value(_inPlace), invocation.Value(_rehearsal)),
            IsPreview = true,
        };
        var (inventory, only) = _scope.Apply(invocation, composition.ReadInventory(_inventory));
        var source = invocation.Value(_replace) is { Count: > 0 } members
            ? _origin.Replacing(invocation, members)
            : await _origin.ReadAsync(invocation, composition, inventory, only, cancellationToken);
        var plan = await composition.PlanAsync(inventory, source, only, cancellationToken);
        invocation.Write(plan, console => Show(console, plan, invocation, invocation.Value(_diagram)));
        return null;
    }

    private static void Show(IAnsiConsole console, RestorePlan plan, Invocation invocation, bool isDiagram)
    {
        if (isDiagram)
        {
            // Bypass the console's wrapping and colours, which would break the diagram.
            console.Profile.Out.Writer.Write(PlanDiagram.Of(plan));
            return;
        }

        PlanText.Write(console, plan, invocation);
    }
}
