using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Backs up a running application again if the staging has taken long, so that little is left to store while it is down.</summary>
internal sealed class RefreshAction(RestoreBackup backup, TimeProvider clock) : IStepAction
{
    private static readonly TimeSpan s_recent = TimeSpan.FromMinutes(2);

    public string Name => StoringSteps.Refresh;

    public bool RerunOnResume => true;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var found = context.Facts<StoredPresent>(StoringSteps.Prestore).Found ?? [];
        if (
            context.HadStarted(StoredClaims.Step)
            || found.All(snapshot => clock.GetUtcNow() - snapshot.CapturedAt < s_recent)
        )
        {
            return StepOutcome.Of("not needed");
        }

        var plan = context.Plan;
        var scope = new BackupScope(plan.Inventory.Rollback!.Namespace, plan.ClaimsToStore()) { PrecedesStop = true };
        return StepOutcome.Of(NamespaceBackups.Describe(await backup.RunAsync(context, scope, cancellationToken)));
    }
}
