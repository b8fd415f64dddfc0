using Dr.Drills;
using Dr.Runs;

namespace Dr.Application.Drills;

/// <summary>Records the start and duration of each step, and forwards all events.</summary>
internal sealed class StepTimes(IProgress<RunEvent> progress, TimeProvider clock) : IProgress<RunEvent>
{
    private readonly long _startedAt = clock.GetTimestamp();
    private readonly Lock _writing = new();
    private readonly List<DrillStep> _steps = [];

    /// <summary>In start order.</summary>
    public IReadOnlyList<DrillStep> Steps
    {
        get
        {
            lock (_writing)
            {
                return [.. _steps];
            }
        }
    }

    public double Seconds => Math.Round(clock.GetElapsedTime(_startedAt).TotalSeconds, 3);

    public void Report(RunEvent value)
    {
        lock (_writing)
        {
            Write(value);
        }

        progress.Report(value);
    }

    /// <summary>Times one step. Its sub-steps are shown as progress but not recorded.</summary>
    public async Task<T> TimeAsync<T>(
        string step,
        string title,
        Func<IProgress<RunEvent>, Task<T>> work,
        Func<T, (string Text, bool Passed)> report
    )
    {
        Report(new RunEvent(step, RunEventKind.Started, title));
        try
        {
            var result = await work(progress);
            var (text, passed) = report(result);
            Report(new RunEvent(step, passed ? RunEventKind.Ended : RunEventKind.Failed, text));
            return result;
        }
        catch (Exception exception)
        {
            Report(new RunEvent(step, RunEventKind.Failed, exception.Message));
            throw;
        }
    }

    private void Write(RunEvent value)
    {
        var at = _steps.FindLastIndex(step => step.Step == value.Step);
        if (value.Kind == RunEventKind.Started && at < 0)
        {
            _steps.Add(new DrillStep(value.Step, value.Text, Seconds, 0, "did not end", false));
        }
        else if (value.Kind is RunEventKind.Ended or RunEventKind.Failed && at >= 0)
        {
            _steps[at] = _steps[at] with
            {
                Seconds = Math.Round(Seconds - _steps[at].Started, 3),
                Result = value.Text,
                Passed = value.Kind == RunEventKind.Ended,
            };
        }
    }
}
