using Dr.Infrastructure.Wording;
using Dr.Runs;

namespace Dr.Infrastructure.CommandLine.Progress;

/// <summary>The last known state of each step that has not ended. Not thread-safe.</summary>
internal sealed class RunningSteps(TimeProvider clock)
{
    private readonly Dictionary<string, Step> _steps = new(StringComparer.Ordinal);

    public bool Has(string step) => _steps.ContainsKey(step);

    public void Apply(RunEvent value)
    {
        var now = clock.GetTimestamp();
        if (value.Kind == RunEventKind.Started)
        {
            _steps[value.Step] = new Step(value.Text, now, now) { Total = value.Total };
        }
        else if (value.Kind != RunEventKind.Progressed)
        {
            _steps.Remove(value.Step);
        }
        else if (_steps.TryGetValue(value.Step, out var step))
        {
            _steps[value.Step] = step with
            {
                Text = value.Text.Length > 0 ? value.Text : step.Text,
                Changed = now,
                Done = value.Done ?? step.Done,
                Total = value.Total ?? step.Total,
                BytesPerSecond = value.BytesPerSecond ?? step.BytesPerSecond,
            };
        }
    }

    /// <summary>The step with the most bytes left, or else the one that has reported last; null if none runs.</summary>
    public StepActivity? FindActivity() =>
        _steps.Values.OrderBy(step => step.Left).ThenBy(step => step.Changed).LastOrDefault() is { } busiest
            ? new(busiest.Text.ReplaceLineEndings(" "), TransferOf(busiest))
            : null;

    private string? TransferOf(Step step)
    {
        if (step.Done == 0)
        {
            return null;
        }

        var seconds = Math.Max(clock.GetElapsedTime(step.Started).TotalSeconds, 1);
        return HumanText.Transfer(step.Done, step.Total, step.BytesPerSecond ?? (long)(step.Done / seconds));
    }

    private sealed record Step(string Text, long Started, long Changed)
    {
        public long Done { get; init; }

        public long? Total { get; init; }

        public long? BytesPerSecond { get; init; }

        public long Left => Math.Max(0, (Total ?? 0) - Done);
    }
}
