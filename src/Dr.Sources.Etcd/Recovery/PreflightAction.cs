using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Refuses hosts on which the restore would fail or do harm.</summary>
internal sealed class PreflightAction(HostSet hosts, EtcdPreflight preflight, TimeProvider clock) : IStepAction
{
    public string Name => EtcdSteps.Preflight;

    public string Phase => Phases.Check;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        await HostClaim.RefuseOthersAsync(hosts, plan, cancellationToken);
        var report = await preflight.RunAsync(
            plan.Inventory,
            plan.RequiredEtcd.Source,
            context.Folder,
            cancellationToken
        );
        report.RefuseCritical();
        var old = new OldMembers(plan.Inventory.RequiredEtcd, plan.RequiredEtcd.Source, clock);
        // Recorded for the fence, which may find no member left to query when the run is resumed.
        var detours = plan.Kind is { StopsOldCluster: true, IsIsolated: false }
            ? await old.FindDetoursAsync(cancellationToken)
            : new Detours([]);
        var slowest = report.Hosts.Max(host => host.SyncP99);
        var words = $"{report.Hosts.Count} hosts fit; fdatasync p99 {slowest:0.0} ms";
        return StepOutcome.With(words, detours, report.Findings);
    }
}
