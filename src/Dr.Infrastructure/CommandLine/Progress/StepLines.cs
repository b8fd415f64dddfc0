using Dr.Infrastructure.Wording;
using Dr.Runs;

namespace Dr.Infrastructure.CommandLine.Progress;

/// <summary>
/// For <c>--verbose</c>: one line per event, <c>TIME begin|note|end|fail STEP TEXT</c>. The format is a stable interface.
/// Byte counts are reported every ten seconds.
/// </summary>
internal sealed class StepLines(TextWriter writer, TimeProvider clock) : ProgressView
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private readonly Lock _lock = new();
    private DateTimeOffset _reported = clock.GetUtcNow();

    public override void Report(RunEvent value)
    {
        lock (_lock)
        {
            var now = clock.GetUtcNow();
            if (value is { Kind: RunEventKind.Progressed, Text.Length: 0 } && now - _reported < Interval)
            {
                return;
            }

            _reported = now;
            writer.WriteLine(
                TerminalText.Escape(
                    $"{now.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'} {Word(value.Kind)} {value.Step} {Text(value)}"
                )
            );
            writer.Flush();
        }
    }

    private static string Word(RunEventKind kind) =>
        kind switch
        {
            RunEventKind.Started => "begin",
            RunEventKind.Progressed => "note",
            RunEventKind.Ended => "end",
            _ => "fail",
        };

    // One event is one line, even if a server's message has line breaks.
    private static string Text(RunEvent value) =>
        value is { Kind: RunEventKind.Progressed, Text.Length: 0, Done: { } done }
            ? HumanText.Transfer(done, value.Total, value.BytesPerSecond)
            : value.Text.ReplaceLineEndings(" ");
}
