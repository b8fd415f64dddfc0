using System.CommandLine;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Recovery;

namespace Dr.Restore.Commands;

internal sealed class RunCommand : DrCommand
{
    private readonly OriginOptions _origin;
    private readonly Option<string> _inventory = RestoreArguments.Inventory();
    private readonly ScopeOptions _scope;
    private readonly Option<bool> _inPlace = RestoreArguments.InPlace();
    private readonly Option<bool> _rehearsal = RestoreArguments.Rehearsal();
    private readonly Option<IReadOnlyList<string>> _accept = RestoreArguments.Accept();
    private readonly Consent _consent;

    public RunCommand(ProgramEnvironment environment)
        : base(environment, "run", "Restore a cluster onto the machines of an inventory, and verify it.")
    {
        _origin = new OriginOptions(this, environment);
        Options.Add(_inventory);
        _scope = new ScopeOptions(this, environment);
        _consent = new Consent(this);
        Options.Add(_accept);
        Options.Add(_inPlace);
        Options.Add(_rehearsal);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore run latest --inventory inventory.yaml", "restore the newest point; asks once"),
            new("dr-restore run latest --inventory inventory.yaml --yes --json", "the same from a script"),
            new(
                "dr-restore run latest --inventory inventory.yaml --at now",
                "restore the newest point and all changes since"
            ),
            new("dr-restore run latest --inventory inventory.yaml --only mysql", "restore only the Rancher database"),
            new(
                "dr-restore run latest --inventory inventory.yaml --select namespace/shop",
                "restore the objects of one namespace; also kind=ConfigMap, label=app=web, Deployment/shop/web"
            ),
            new(
                "dr-restore run latest --inventory inventory.yaml --select namespace/shop --with-secrets",
                "the same with its Secrets"
            ),
            new(
                "dr-restore run latest --inventory inventory.yaml --only volumes --select pvc/shop/data",
                "restore the files of one volume; the old ones are kept beside it"
            ),
            new("dr-restore run latest --inventory inventory.yaml --table cattle.host", "restore one table"),
            new(
                "dr-restore run latest --inventory inventory.yaml --accept host.disk-slow@node3",
                "continue with a disk that fails the preflight; the report records this"
            ),
            new(
                "dr-restore run latest --inventory inventory.yaml --only etcd --in-place",
                "roll the keyspace back on the same machines; the old data is moved aside"
            ),
            new(
                "dr-restore run --from-survivors --inventory inventory.yaml --in-place",
                "after etcd has lost quorum, rebuild all members from the best surviving one"
            ),
            new("dr-restore run --from-file snapshot.db --inventory inventory.yaml", "restore an etcdctl snapshot"),
            new("dr-restore run --from-file cattle.sql --inventory inventory.yaml", "restore a mariadb-dump file"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        _consent.EnsurePossible(invocation);
        using var composition = new RestoreComposition(invocation)
        {
            Kind = RestoreKind.Of(invocation.Value(_inPlace), invocation.Value(_rehearsal)),
            Accepted = invocation.Value(_accept) ?? [],
        };
        var (inventory, only) = _scope.Apply(invocation, composition.ReadInventory(_inventory));
        var source = await _origin.ReadAsync(invocation, composition, inventory, only, cancellationToken);
        var plan = await composition.PlanAsync(inventory, source, only, cancellationToken);
        await _consent.AskAsync(invocation, plan, cancellationToken);
        return await composition.RestoreAsync(restoring => restoring.RunAsync(plan, source, cancellationToken));
    }
}
