using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Refuses a cluster into which the restore would fail.</summary>
internal sealed class PreflightAction(TargetCluster target) : IStepAction
{
    public string Name => ObjectsSteps.Preflight;

    public string Phase => Phases.Check;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var report = await new ObjectsPreflight(target).RunAsync(
            context.Plan.RequiredObjects.Source,
            cancellationToken
        );
        report.RefuseCritical("the cluster");
        return StepOutcome.Of($"Kubernetes {report.Cluster!.Version} fits", report.Findings);
    }
}
