using Dr.Errors;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;

namespace Dr.Sources.Etcd.Replacement;

/// <summary>Replaces dead members of a running cluster. No point is opened, nothing is rolled back, and the others keep serving.</summary>
internal sealed class MemberReplacement(RestoreSetup setup) : IRestorePart
{
    public string Name => RestoreParts.Member;

    public Task<Inventory> AuthorizeAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    ) => new InstalledMembers(isRunningCluster: true, setup.Clock).ResolveAsync(inventory, [], cancellationToken);

    public Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    ) =>
        new MemberPreflight(HostSet.Of(inventory, setup.Clock), setup).RunAsync(
            inventory,
            ((RestoreSource.FromMembers)source!).Replaced,
            cancellationToken
        );

    public async Task<RestorePlan> PlanAsync(
        RestorePlan plan,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        var names = ((RestoreSource.FromMembers)source).Replaced.Distinct().ToList();
        var etcd = plan.Inventory.RequiredEtcd;
        var members = names.Select(etcd.Required).ToList();
        if (members.Count == etcd.Members.Count)
        {
            throw new DrException(
                ErrorCode.Usage,
                "cannot replace all members of the inventory: they get their data from the others",
                "name only the dead members, with an inventory that lists all members; if all are dead, restore a point: `dr-restore run latest-proven --inventory FILE`"
            );
        }

        var hosts = HostSet.Of(plan.Inventory, setup.Clock);
        using var running = new RunningMembers(plan.Inventory, names, setup.Clock);
        var inspection = await running.InspectAsync(cancellationToken);
        var tools = await Task.WhenAll(
            members.Select(member =>
                EtcdTools.FindAsync(hosts[member.Host], plan.Inventory, inspection.Source, cancellationToken)
            )
        );
        plan = MemberPlanner.Add(
            plan,
            members,
            inspection,
            members.Zip(tools).ToDictionary(pair => pair.First.Host, pair => pair.Second)
        );
        return await SetupPlanner.AddAsync(plan, members, inspection.Source, hosts, cancellationToken);
    }

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source)
    {
        var hosts = HostSet.Of(plan.Inventory, setup.Clock);
        var preflight = new MemberPreflight(hosts, setup.For(plan));
        return
        [
            new MemberPreflightAction(hosts, preflight, setup.Clock),
            new MemberFenceAction(hosts),
            new RemoveAction(setup.Clock),
            new AddAction(setup.Clock),
            new JoinAction(hosts, setup.Clock),
            new PromoteAction(hosts, setup),
            new MemberVerifyAction(hosts, setup),
        ];
    }

    public IEnumerable<RestoreItem> Items(RestorePlan plan, RestoreSource source) =>
        [new(Name, Name), .. SetupPlanner.Items(plan, Name)];

    public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) =>
        report.Etcd is { } etcd ? [etcd.ToRow(Name), .. etcd.SettingsRows(Name)] : [];

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries) =>
        report with
        {
            Etcd = entries.FactsOf<EtcdObservation>(MemberSteps.Verify),
        };
}
