using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery.Preflight;

/// <summary>Refuses a server on which the restore would fail or do harm.</summary>
internal sealed class PreflightAction(MySqlPreflight preflight, RestoreSource source) : IStepAction
{
    public string Name => MySqlSteps.Preflight;

    public string Phase => Phases.Check;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var report = await preflight.RunAsync(context.Plan.RequiredMySql.Source, source, cancellationToken);
        report.RefuseCritical("the server");
        return StepOutcome.Of($"{report.MySql!.Server} fits", report.Findings);
    }
}
