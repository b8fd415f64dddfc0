using Dr.Runs;

namespace Dr.Infrastructure.CommandLine.Progress;

/// <summary>Shows a run as a few phases. A phase begins with the first step that names it, and lasts until the next one begins.</summary>
internal abstract class PhaseView : ProgressView
{
    // A run that ends by then prints the failure itself.
    private static readonly TimeSpan s_failureDelay = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly HashSet<string> _phases = [];
    private readonly Queue<(long At, string Text)> _failures = [];
    private readonly RunningSteps _steps;
    private readonly TimeProvider _clock;
    private readonly ITimer _timer;
    private long _phaseStarted;

    protected PhaseView(TimeProvider clock, TimeSpan interval)
    {
        _clock = clock;
        _steps = new RunningSteps(clock);
        _phaseStarted = clock.GetTimestamp();
        _timer = clock.CreateTimer(_ => Tick(), null, interval, interval);
    }

    /// <summary>Null until a step has named one.</summary>
    protected string? Phase { get; private set; }

    protected TimeSpan TimeInPhase => _clock.GetElapsedTime(_phaseStarted);

    public sealed override void Report(RunEvent value)
    {
        lock (_lock)
        {
            if (value.Phase is { } phase && _phases.Add(phase))
            {
                EndPhase();
                Phase = phase;
                _phaseStarted = _clock.GetTimestamp();
                BeginPhase();
            }

            if (value.Kind == RunEventKind.Failed)
            {
                _failures.Enqueue((_clock.GetTimestamp(), $"failed: {value.Text}"));
            }
            else if (value is { Kind: RunEventKind.Progressed, Text.Length: > 0 } && !_steps.Has(value.Step))
            {
                WriteNote(value.Text);
            }

            _steps.Apply(value);
        }
    }

    public sealed override async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync();
        lock (_lock)
        {
            EndPhase();
        }

        await base.DisposeAsync();
    }

    protected virtual void BeginPhase() { }

    protected virtual void EndPhase() { }

    /// <summary>Prints a line that stays.</summary>
    protected abstract void WriteNote(string text);

    /// <param name="activity">What the run is busy with.</param>
    protected abstract void Update(StepActivity activity);

    private void Tick()
    {
        lock (_lock)
        {
            while (_failures.TryPeek(out var failure) && _clock.GetElapsedTime(failure.At) >= s_failureDelay)
            {
                WriteNote(_failures.Dequeue().Text);
            }

            if (_steps.FindActivity() is { } activity)
            {
                Update(activity);
            }
        }
    }
}
