namespace Dr.Runs;

/// <summary>Reports an operation as a step: its start, then its result or failure.</summary>
public static class StepReporter
{
    /// <param name="report">Formats the result.</param>
    /// <param name="phase">See <see cref="RunEvent.Phase"/>.</param>
    public static async Task<T> StepAsync<T>(
        this IProgress<RunEvent> progress,
        string step,
        string title,
        Func<Task<T>> work,
        Func<T, string> report,
        string? phase = null
    )
    {
        progress.Report(new RunEvent(step, RunEventKind.Started, title) { Phase = phase });
        try
        {
            var result = await work();
            progress.Report(new RunEvent(step, RunEventKind.Ended, report(result)));
            return result;
        }
        catch (Exception exception)
        {
            progress.Report(new RunEvent(step, RunEventKind.Failed, exception.Message));
            throw;
        }
    }
}
