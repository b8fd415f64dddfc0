using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Modules.Restores;

/// <summary>
/// Runs a host step, and skips a worker on which it fails: the cluster is restored without that worker. Later steps skip it too,
/// until a resume runs all the skipped steps.
/// </summary>
public sealed class WithoutDeadWorkers(IStepAction action) : IStepAction
{
    public string Name => action.Name;

    public string? Phase => action.Phase;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var entry = context.Plan.Inventory.Host(context.Step.Host!);
        if (!action.RerunOnResume && context.Before is { } before && LeftOut(entry, [before]) is null)
        {
            return before;
        }

        if (LeftOut(entry, context.Ended.Values) is { } dead)
        {
            return StepOutcome.Of("left out", dead);
        }

        try
        {
            return await action.ExecuteAsync(context, cancellationToken);
        }
        catch (HostException exception) when (entry.IsSpare)
        {
            return StepOutcome.Of("left out", NotReady(context.Plan.Run, entry, exception));
        }
    }

    /// <summary>The finding for services that the cluster must run without.</summary>
    public static Finding NotReady(RunId run, HostEntry entry, DrException why) =>
        new(
            Severity.Critical,
            Codes.Services.NotReady,
            entry.Name,
            why.Message,
            $"{why.Hint}; then `dr-restore resume {run}` starts the stopped services"
        );

    /// <summary>The finding for a skipped worker in these outcomes, or null.</summary>
    public static Finding? LeftOut(HostEntry entry, IEnumerable<StepOutcome> outcomes) =>
        entry.IsSpare
            ? outcomes
                .SelectMany(outcome => outcome.Findings)
                .FirstOrDefault(finding => finding.Code == Codes.Services.NotReady && finding.Subject == entry.Name)
            : null;
}
