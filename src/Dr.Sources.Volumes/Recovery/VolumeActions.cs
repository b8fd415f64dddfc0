using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Proving;
using Dr.Sources.Volumes.Restic;
using Dr.Sources.Volumes.Transfers;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Creates the actions of one run, with what they share.</summary>
internal sealed class VolumeActions(
    VolumeTools tools,
    EngineCatalog engines,
    RestoreSetup setup,
    RestorePlan plan,
    RestoreSource.FromPoint point
)
{
    private readonly HostSet _hosts = HostSet.Of(plan.Inventory, setup.Clock);
    private readonly TargetApi _api = new(plan.Inventory, setup);
    private readonly HostRestics _restics = new(tools, plan.Inventory, point);
    private readonly VolumeStaging _staging = new(tools, point);

    public IReadOnlyList<IStepAction> List()
    {
        var files = FilesOf(plan);
        var databases = new DatabasesAction(tools, engines, _api);
        var local = plan.Inventory.RequiredVolumes.StoresInRun ? new RunStore(tools, engines, setup, plan) : null;
        var backup = new RestoreBackup(tools, setup, _api, point, local);
        return
        [
            .. files.Actions,
            databases,
            new CloseAction(_hosts, _api, FilesOf),
            new PinAction(_api),
            new MountsAction(_hosts),
            new BlockAction(_hosts, _api),
            new ApplicationAction(files, databases, _api, setup.Clock),
            new SummaryAction(_hosts),
            new MarkAction(point, _api, engines, setup.Clock),
            new PatchAction(
                _restics,
                _staging,
                files.Transfers,
                CheckOf(beforeStop: null),
                engines,
                point,
                setup.Clock
            ),
            new FillAction(tools, engines, point, _api, files.Transfers, _staging) { OnlyStages = true },
            new DiscardAction(tools, setup, _api),
            new PrestoreAction(backup, _api),
            new RefreshAction(backup, setup.Clock),
            new StoreAction(backup, _hosts, _api, engines),
            new BackupAction(backup),
            new ProveAction(tools, point, setup.Clock),
        ];
    }

    public TargetCheck CheckOf(Rollback? beforeStop) =>
        new(_hosts, _api, VolumesFacts.Of(point.Point.Manifest).Snapshots) { BeforeStop = beforeStop };

    private ApplicationFiles FilesOf(RestorePlan part)
    {
        var transfers = new VolumeTransfers(part, tools.Clock);
        return new(
            transfers,
            new(_restics, _staging, transfers, CheckOf(plan.Inventory.Rollback)),
            new(tools, engines, _restics, transfers, point),
            new(_hosts, _staging, CheckOf(beforeStop: null)),
            new(tools, engines, point, _api, transfers, _staging),
            new(_api)
        );
    }
}
