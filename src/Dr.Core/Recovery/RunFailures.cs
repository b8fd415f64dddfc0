using Dr.Errors;

namespace Dr.Recovery;

/// <summary>The steps of a run that failed, told as one error: each with its reason, and once how to go on.</summary>
internal sealed class RunFailures(RestorePlan plan)
{
    private readonly List<(RestoreStep Step, Exception Error)> _all = [];

    public bool Any => _all.Count > 0;

    /// <param name="error">Why; null: nobody says so.</param>
    /// <param name="isCancelled">Whether the run was. Of all steps that it breaks off then, one says enough.</param>
    public void Add(RestoreStep step, Exception? error, bool isCancelled)
    {
        if (!isCancelled || !_all.Exists(one => one.Error is DrException { Code: ErrorCode.Cancelled }))
        {
            _all.Add((step, Explain(step, error, isCancelled)));
        }
    }

    /// <param name="hasChangedNothing">See <see cref="RunState.HasChangedNothing"/>.</param>
    public Exception ToError(bool hasChangedNothing)
    {
        var errors = _all.Select(one => one.Error).ToList();
        // why: a defect has more to say than its message, and who holds the hosts says how to go on
        if (errors.Find(error => error is not DrException) is { } defect)
        {
            return defect;
        }

        if (errors is [LeaseHeldException held])
        {
            return held;
        }

        var known = errors.Cast<DrException>().ToList();
        var hints = string.Join("; ", known.Select(error => error.Hint).Where(hint => hint.Length > 0).Distinct());
        var next = Next(hasChangedNothing);
        return new DrException(
            (known.Find(error => error.Code == ErrorCode.Cancelled) ?? known[0]).Code,
            string.Join('\n', known.Select(error => error.Message)),
            hints.Length == 0 ? next : $"{hints}; then {next}",
            known[0].InnerException
        );
    }

    // why: a plan keeps its options and its inventory, and these are often what has to be mended before the first step
    private string Next(bool hasChangedNothing) =>
        hasChangedNothing
            ? $"begin a new run: nothing was changed yet, and `dr-restore resume {plan.Run}` keeps to the old options and inventory"
            : $"`dr-restore resume {plan.Run}` goes on from here; to undo what was begun: "
                + string.Join("; ", _all.Select(one => one.Step.Undo).Distinct());

    private static Exception Explain(RestoreStep step, Exception? error, bool isCancelled) =>
        error switch
        {
            _ when isCancelled => new DrException(
                ErrorCode.Cancelled,
                $"cancelled in step {step.Id} ({step.Title})",
                "",
                error
            ),
            LeaseHeldException held => held,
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
        new(code, $"step {step.Id} ({step.Title}) failed: {why.Message}", hint, why);
}
