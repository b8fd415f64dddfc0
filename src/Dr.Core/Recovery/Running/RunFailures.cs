using Dr.Errors;
using Dr.Findings;

namespace Dr.Recovery.Running;

/// <summary>
/// Combines the failed steps of a run into one error: the reason for each, the findings of the other steps, and how to continue.
/// </summary>
internal sealed class RunFailures(RestorePlan plan)
{
    private readonly List<(RestoreStep Step, Exception Error)> _all = [];

    public bool Any => _all.Count > 0;

    /// <param name="error">Null if the cause is unknown.</param>
    /// <param name="isCancelled">Whether the run was cancelled. Only one of the interrupted steps is then reported.</param>
    public void Add(RestoreStep step, Exception? error, bool isCancelled)
    {
        if (!isCancelled || !_all.Exists(failure => failure.Error is DrException { Code: ErrorCode.Cancelled }))
        {
            _all.Add((step, Explain(step, error, isCancelled)));
        }
    }

    /// <param name="isReset">The run has changed nothing, and has released its hosts.</param>
    public Exception ToError(RunState state, bool isReset = false)
    {
        var steps = plan.Steps.ToList();
        var errors = _all.OrderBy(failure => steps.IndexOf(failure.Step)).Select(failure => failure.Error).ToList();
        if (errors is [RunPausedException pause])
        {
            return pause;
        }

        // The commands of a manual step must wait until the other failures are fixed.
        errors.RemoveAll(error => error is RunPausedException);
        // A bug is rethrown as it is, because its message alone is not enough.
        if (errors.Find(error => error is not DrException) is { } defect)
        {
            return defect;
        }

        if (errors.Find(error => error.InnerException is NotResumableException) is { } final)
        {
            return final;
        }

        var changing = state.Changing;
        if (_all.Count == 1 && IsHeld(errors[0]) && IsTurnedAway(_all[0].Step, changing))
        {
            return errors[0].InnerException!;
        }

        var known = errors.Cast<DrException>().ToList();
        var found = state
            .Ended()
            .SelectMany(entry => entry.OutcomeFindings)
            .Where(finding => finding.IsDegrading)
            .Distinct()
            .ToList();
        var hints = string.Join("; ", known.Select(error => error.Hint).Where(hint => hint.Length > 0).Distinct());
        var next = isReset ? AfterReset(state) : Next(changing.Count == 0);
        return new DrException(
            CodeOf(known, found),
            string.Join('\n', [.. known.Select(error => error.Message), .. found.Select(TextOf), .. Outage(state)]),
            hints.Length == 0 ? next : $"{hints}; then {next}",
            known[0].InnerException
        );
    }

    // The barriers are known only to the process that made the plan.
    private static IEnumerable<string> Outage(RunState state)
    {
        bool HasReached(PlanBarrier barrier) => state.Changing.Any(step => step.HoldsUp.Contains(barrier));

        return HasReached(PlanBarrier.ServicesStopped) && !HasReached(PlanBarrier.WorkloadsAwaited)
            ? ["what the run has stopped may stay DOWN until you resume or undo it"]
            : [];
    }

    private static bool IsHeld(Exception error) =>
        error is DrException { Code: ErrorCode.LeaseHeld, InnerException: LeaseHeldException };

    // The error about held hosts has its own hint. That of a held schema is not enough if this run has already changed other parts.
    private static bool IsTurnedAway(RestoreStep step, IReadOnlyList<RestoreStep> changing) =>
        step.Action == HostSteps.Claim || changing.All(other => other.Part == step.Part);

    // Callers take LeaseHeld to mean that this run has changed nothing.
    private static ErrorCode CodeOf(List<DrException> errors, List<Finding> found) =>
        errors.Exists(error => error.Code == ErrorCode.Cancelled) ? ErrorCode.Cancelled
        : found.Exists(finding => finding.IsDamage) ? ErrorCode.Damaged
        : errors.Find(error => error.Code != ErrorCode.LeaseHeld)?.Code ?? ErrorCode.Failed;

    private static string TextOf(Finding finding) =>
        finding.Hint.Length == 0 ? finding.Message : $"{finding.Message}; hint: {finding.Hint}";

    // An in-place run that does not hold its hosts cannot be resumed.
    private string AfterReset(RunState state)
    {
        var staged = state
            .Changing.Where(step => step.Host is not null)
            .Select(step => $"; to free space on {step.Host}, {step.Undo}");
        return $"start a new run{(plan.Kind.StopsOldCluster ? "" : $", or run `dr-restore resume {plan.Run}`")}: nothing was changed, and the reachable hosts are released"
            + string.Concat(staged);
    }

    // A plan keeps its options and inventory, and these often need fixing when a run fails before its first change.
    private string Next(bool hasChangedNothing)
    {
        if (hasChangedNothing)
        {
            return $"start a new run: nothing was changed yet. With the same options and inventory, `dr-restore resume {plan.Run}` also works";
        }

        // This run did not change what another run holds.
        var undo = string.Join(
            "; ",
            _all.Where(failure => !IsHeld(failure.Error)).Select(failure => failure.Step.Undo).Distinct()
        );
        return $"run `dr-restore resume {plan.Run}` to continue"
            + (undo.Length == 0 ? "" : $"; to undo what failed: {undo}");
    }

    private static Exception Explain(RestoreStep step, Exception? error, bool isCancelled) =>
        error switch
        {
            _ when isCancelled => new DrException(
                ErrorCode.Cancelled,
                $"cancelled in step {step.Id} ({step.Title})",
                "",
                error
            ),
            RunPausedException => error,
            DrException known => Failed(known.Code, step, known, known.Hint),
            IOException or UnauthorizedAccessException => Failed(
                ErrorCode.Failed,
                step,
                error,
                "check disk and permissions"
            ),
            null => new OperationCanceledException($"step {step.Id} was cancelled"),
            _ => error,
        };

    private static DrException Failed(ErrorCode code, RestoreStep step, Exception why, string hint) =>
        new(
            code,
            why is DrException
                ? $"{why.Message} (step {step.Id})"
                : $"cannot {step.Title}: {why.Message} (step {step.Id})",
            hint,
            why
        );
}
