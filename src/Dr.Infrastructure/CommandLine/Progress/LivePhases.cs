using Dr.Infrastructure.Wording;

namespace Dr.Infrastructure.CommandLine.Progress;

/// <summary>For a terminal: one line that is updated in place. Each phase leaves a line with its duration.</summary>
internal sealed class LivePhases(ProgramEnvironment environment)
    : PhaseView(environment.Clock, TimeSpan.FromMilliseconds(250))
{
    /// <summary>Erases the line from the cursor, which an update leaves at its start.</summary>
    public const string Erase = "\e[K";

    protected override void EndPhase() => Write(Phase is null ? Erase : $"{Erase}{Elapsed()}  {Phase}\n");

    protected override void WriteNote(string text) => Write($"{Erase}{TerminalText.Escape(text)}\n");

    protected override void Update(StepActivity activity)
    {
        var line = TerminalText.Escape($"{Elapsed()}  {(Phase is null ? "" : $"{Phase}: ")}{activity}");

        // A line that wraps cannot be overwritten.
        var width = environment.Width - 1;
        Write($"{Erase}{(line.Length <= width ? line : $"{line[..(width - 1)]}…")}\r");
    }

    private string Elapsed() => $"{HumanText.Rough(TimeInPhase), 7}";

    private void Write(string text)
    {
        environment.Error.Write(text);
        environment.Error.Flush();
    }
}
