using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Ends a run with a backup, because the newest stored files are otherwise those that it has discarded.</summary>
internal sealed class BackupAction(RestoreBackup backup) : IStepAction
{
    public string Name => StoringSteps.Backup;

    public string Phase => Phases.BackUpVolumes;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var restored = context.Facts<VolumesObservation>(VolumesSteps.Finish);
        var claims = context.Plan.Inventory.Rollback is not null
            ? restored.RestoredClaims!
            :
            [
                .. context
                    .Plan.RequiredVolumes.Writes.IntersectBy(
                        restored.Consistency!.Select(volume => volume.Name),
                        pair => pair.Key
                    )
                    .Select(pair => pair.Value.Claim),
            ];
        var outcomes = new List<StepOutcome>();
        foreach (var scope in BackupScope.Of(context.Plan, claims))
        {
            outcomes.Add(await BackUpAsync(context, scope with { IsAccepted = true }, cancellationToken));
        }

        return StepOutcome.Of(
            string.Join("; ", outcomes.Select(outcome => outcome.Text)),
            [.. outcomes.SelectMany(outcome => outcome.Findings)]
        );
    }

    private async Task<StepOutcome> BackUpAsync(
        StepContext context,
        BackupScope scope,
        CancellationToken cancellationToken
    )
    {
        var claims = scope.Claims;
        try
        {
            var capture = await backup.RunAsync(context, scope, cancellationToken);
            RestoreBackup.RequireRepository(capture);
            var stored = capture.Snapshots().Where(snapshot => snapshot is { IsStale: false, IsIncomplete: false });
            var missing = claims.Except(stored.Select(snapshot => snapshot.Name));
            return StepOutcome.Of(
                NamespaceBackups.Describe(capture),
                [
                    .. missing.Select(claim =>
                        NotStored(context.Plan, claim, RestoreBackup.ProblemOf(capture, claim).Message)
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
    }

    private static Finding NotStored(RestorePlan plan, string claim, string why) =>
        new(
            Severity.Warning,
            Codes.Volumes.NotCaptured,
            claim,
            $"is restored, but its newest backup may still have the discarded files: {why}",
            $"when its pods run, run `dr-service backup {plan.Inventory.Cluster} --namespace {ClaimName.Of(claim).Namespace}`"
        );
}
