using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Reads every object back and compares it with the expected one. A mismatch is a finding and does not stop the step.</summary>
internal sealed class VerifyAction(TargetCluster target, RestoreSource source) : IStepAction
{
    public string Name => ObjectsSteps.Verify;

    // After the run, controllers and users change the cluster, and those changes are not damage.
    public bool RerunOnResume => false;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var client = await target.ConnectAsync(cancellationToken);
        var types = await target.TypesAsync(client, cancellationToken);
        using var staged = StagedObjects.Open(context.Folder);
        var loaded = context.Facts<WaveResult>(ObjectsSteps.Load);
        var facts = context.Facts<StageFacts>(ObjectsSteps.Stage);
        var schemas = await DefinitionSchemas.ReadAsync(client, types, staged.Objects, cancellationToken);
        var examination = new ObjectExamination(staged, types, schemas, target.Inventory, loaded);
        var read = new ReadBack(client, types).ReadAsync(staged.Objects, examination.Evaluate, cancellationToken);
        await foreach (var (one, verdict) in read)
        {
            examination.Add(one, verdict);
        }

        var secrets = await new SecretCheck(client, target.Inventory).RunAsync(facts.Secrets, cancellationToken);
        var claims = await new ClaimCheck(client, target.Inventory, source).RunAsync(staged, cancellationToken);
        var seen = examination.ToObservation(TargetCluster.Words(client), facts.LeftOut) with
        {
            MissingSecrets = secrets.Count,
            NotSelected = facts.NotSelected is [] ? null : facts.NotSelected,
        };
        var text =
            $"{seen.Equal} of {seen.Objects} as captured, {seen.Different} different, {seen.Missing} missing, {seen.MissingSecrets} Secrets missing";
        return StepOutcome.With(text, seen, FindingList.Shorten([.. examination.Findings, .. secrets, .. claims]));
    }
}
