using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Backs up an application before a rollback stops it. That shows what differs, shortens the downtime, and finds a broken repository in time.</summary>
internal sealed class PrestoreAction(RestoreBackup backup, TargetApi api) : IStepAction
{
    public string Name => StoringSteps.Prestore;

    public string Phase => Phases.Prepare;

    public bool RerunOnResume => true;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var claims = context.Plan.ClaimsToStore();
        var cluster = await api.ReadClusterAsync(cancellationToken);
        if (
            context.HadStarted(StoredClaims.Step)
            || !cluster.Pods.Any(pod => !pod.IsHelper && pod.Claims.Intersect(claims).Any())
        )
        {
            return context.Before ?? StepOutcome.With("not needed: no pod uses the volumes", new StoredPresent([]), []);
        }

        // A hook or a database that the mistake has broken does not matter once the pods are gone.
        var scope = new BackupScope(context.Plan.Inventory.Rollback!.Namespace, claims)
        {
            PrecedesStop = true,
            Reread = context.Plan.Volumes?.ClaimsInPlace() ?? [],
        };
        var capture = await backup.RunAsync(context, scope, cancellationToken);
        RestoreBackup.RequireRepository(capture);
        var unreadable = capture
            .Snapshots()
            .Where(snapshot => snapshot is { IsStale: false, IsIncomplete: true })
            .IntersectBy(context.Plan.ReplacedClaims().Select(claim => claim.Name), snapshot => snapshot.Name);
        return unreadable.FirstOrDefault() is { } first
            ? throw StoreAction.Refusal(capture, first.Name)
            : StepOutcome.With(
                NamespaceBackups.Describe(capture),
                new StoredPresent([.. capture.Snapshots()]) { Found = FoundIn(capture) },
                []
            );
    }

    private List<VolumeSnapshot> FoundIn(NamespaceCapture capture) =>
        [
            .. from volume in capture.Volumes
            let snapshot = volume.Unaccepted ?? volume.Snapshot
            where snapshot is { IsStale: false, IsIncomplete: false }
            select backup.ForUndo(snapshot, capture),
        ];
}
