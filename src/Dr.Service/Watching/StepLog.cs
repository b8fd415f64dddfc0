using Dr.Runs;

namespace Dr.Service.Watching;

/// <summary>Collects the step events of one job: the text that the same command prints as progress, which has no secrets.</summary>
internal sealed class StepLog
{
    // A dump of a large database has thousands of steps, and a fleet keeps the logs of all its clusters in memory.
    public const int MaxLines = 100;
    private const int MaxTextLength = 2000;

    private readonly List<StepLogLine> _lines = [];
    private readonly Lock _adding = new();

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<StepLogLine> Lines
    {
        get
        {
            lock (_adding)
            {
                return [.. _lines];
            }
        }
    }

    /// <summary>Cuts text that is too long to keep.</summary>
    public static string Shorten(string text) =>
        text.Length <= MaxTextLength
            ? text
            : $"{text[..(char.IsLowSurrogate(text[MaxTextLength]) ? MaxTextLength - 1 : MaxTextLength)]}…";

    public void Add(RunEvent step, DateTimeOffset now)
    {
        // Byte counts arrive many times a second.
        if (step.Kind == RunEventKind.Progressed && (step.Done is not null || step.Text.Length == 0))
        {
            return;
        }

        lock (_adding)
        {
            _lines.Add(new StepLogLine(now, step.Step, step.Kind, Shorten(step.Text)));
            if (_lines.Count > MaxLines)
            {
                // Failures are dropped last, because the other sources continue after one has failed.
                _lines.RemoveAt(
                    Math.Max(0, _lines.FindIndex(0, MaxLines / 2, line => line.Kind != RunEventKind.Failed))
                );
            }
        }
    }
}
