using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Restores;
using Dr.Infrastructure.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Proving;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>The volumes part of a restore: into a cluster that the run rebuilds, into a running one, or as a sample in a proof.</summary>
internal sealed class VolumesRestore(VolumeTools tools, RestoreSetup setup) : IRestorePart
{
    public string Name => VolumesFacts.Source;

    public async Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (source is not RestoreSource.FromPoint point || VolumesFacts.Of(point.Point.Manifest).Volumes > 0)
            {
                await tools.RequireAsync(cancellationToken);
            }

            return new PreflightReport([], []);
        }
        catch (DrException exception)
        {
            return new PreflightReport(
                [],
                [new Finding(Severity.Critical, "volumes.no-restic", "restic", exception.Message, exception.Hint)]
            );
        }
    }

    public async Task<RestorePlan> PlanAsync(
        RestorePlan plan,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        var (inventory, point) = (plan.Inventory, (RestoreSource.FromPoint)source);
        if (inventory.RequiredVolumes.IsSample is true)
        {
            return plan.With([], [VolumesSteps.Proving]);
        }

        if (plan.IsRehearsal && inventory.RequiredVolumes.Kubeconfig is not null)
        {
            throw new DrException(
                ErrorCode.Usage,
                "will not use volumes.kubeconfig in a rehearsal: it may lead to the real cluster",
                "remove volumes.kubeconfig from the inventory"
            );
        }

        var snapshots = VolumesPlanner.Choose(
            inventory.RequiredVolumes,
            VolumesFacts.Of(point.Point.Manifest).Snapshots
        );
        var volumes =
            plan.Parts.Contains(RestoreParts.Etcd) || snapshots.Count == 0
                ? VolumesPlanner.ForRebuild(inventory, snapshots)
                : VolumesPlanner.ForRunning(inventory, snapshots, await ReadClusterAsync(inventory, cancellationToken));
        if (volumes.Targets.Count > 0)
        {
            await tools.RequireAsync(cancellationToken);
        }

        return plan.With([.. VolumesPlanner.Decisions(plan, volumes)], [.. VolumesSteps.For(plan, volumes)]) with
        {
            Volumes = volumes,
        };
    }

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source)
    {
        var (hosts, point) = (HostSet.Of(plan.Inventory, setup.Clock), (RestoreSource.FromPoint)source);
        var api = new TargetApi(plan.Inventory, hosts, setup.Clock);
        return
        [
            new StageAction(tools, hosts, point),
            new PlaceAction(hosts, api),
            new MoveAction(VolumesSteps.Pin, api, setup.Clock),
            new MoveAction(VolumesSteps.Finish, api, setup.Clock),
            new ProveAction(tools, point, setup.Clock),
        ];
    }

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries) =>
        report with
        {
            Volumes =
                entries.FactsOf<VolumesObservation>(VolumesSteps.Finish)
                ?? entries.FactsOf<VolumesObservation>(VolumesSteps.Prove),
        };

    private async Task<ClusterStorage> ReadClusterAsync(Inventory inventory, CancellationToken cancellationToken)
    {
        using var api = await new TargetApi(inventory, HostSet.Of(inventory, setup.Clock), setup.Clock).ConnectAsync(
            cancellationToken
        );
        return await ClusterStorage.ReadAsync(api, cancellationToken);
    }
}
