using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Ends a rollback with a backup, because the newest stored files are otherwise those that it has discarded.</summary>
internal sealed class BackupAction(RollbackBackup backup) : IStepAction
{
    public string Name => VolumesRollbackSteps.Backup;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var claims = context.Facts<VolumesObservation>(VolumesSteps.Finish).RestoredClaims!;
        try
        {
            var capture = await backup.RunAsync(context, new(claims) { IsAccepted = true }, cancellationToken);
            RollbackBackup.RequireRepository(capture);
            var stored = capture.Snapshots().Where(snapshot => snapshot is { IsStale: false, IsIncomplete: false });
            var missing = claims.Except(stored.Select(snapshot => snapshot.Name));
            return StepOutcome.Of(
                NamespaceBackups.Describe(capture),
                [
                    .. missing.Select(claim =>
                        NotStored(context.Plan, claim, RollbackBackup.ProblemOf(capture, claim).Message)
                    ),
                    .. capture.AllFindings().Where(finding => finding.Code == Codes.Volumes.HookFailed),
                ]
            );
        }
        catch (DrException exception) when (!cancellationToken.IsCancellationRequested)
        {
            return StepOutcome.Of(
                "nothing stored",
                [.. claims.Select(claim => NotStored(context.Plan, claim, exception.Message))]
            );
        }
        finally
        {
            if (Directory.Exists(RollbackBackup.CacheIn(context)))
            {
                Directory.Delete(RollbackBackup.CacheIn(context), recursive: true);
            }
        }
    }

    private static Finding NotStored(RestorePlan plan, string claim, string why) =>
        new(
            Severity.Warning,
            Codes.Volumes.NotCaptured,
            claim,
            $"is rolled back, but its newest backup may still have the discarded files: {why}",
            $"when its pods run, run `dr-service backup {plan.Inventory.Cluster} --namespace {plan.Inventory.Rollback!.Namespace}`"
        );
}
