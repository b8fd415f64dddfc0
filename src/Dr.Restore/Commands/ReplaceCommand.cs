using System.CommandLine;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Restores;
using Dr.Recovery;

namespace Dr.Restore.Commands;

internal sealed class ReplaceCommand : DrCommand
{
    private readonly Argument<string[]> _members = new("MEMBER")
    {
        Description = "the names of all dead members, as in the inventory",
        HelpName = "MEMBER",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string> _inventory = RestoreArguments.Inventory();
    private readonly Option<bool> _inPlace = RestoreArguments.InPlace();
    private readonly Option<IReadOnlyList<string>> _accept = RestoreArguments.Accept();
    private readonly Consent _consent;

    public ReplaceCommand(ProgramEnvironment environment)
        : base(environment, "replace", "Replace dead etcd members of a cluster that still has quorum. Needs no point.")
    {
        Arguments.Add(_members);
        Options.Add(_inventory);
        Options.Add(_inPlace);
        Options.Add(_accept);
        _consent = new Consent(this);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore replace node3 --inventory inventory.yaml", "use a new machine; asks for confirmation once"),
            new(
                "dr-restore replace node3 --inventory inventory.yaml --in-place",
                "reuse its machine; the old member is stopped and its data is moved aside"
            ),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        _consent.EnsurePossible(invocation);
        using var composition = new RestoreComposition(invocation)
        {
            Kind = RestoreKind.Of(invocation.Value(_inPlace), rehearsal: false),
            Accepted = invocation.Value(_accept) ?? [],
        };
        var inventory = composition.ReadInventory(_inventory);
        var source = new RestoreSource.FromMembers(invocation.Required(_members));
        var plan = await composition.PlanAsync(inventory, source, [], cancellationToken);
        await _consent.AskAsync(invocation, plan, cancellationToken);
        return await composition.RestoreAsync(restoring => restoring.RunAsync(plan, source, cancellationToken));
    }
}
