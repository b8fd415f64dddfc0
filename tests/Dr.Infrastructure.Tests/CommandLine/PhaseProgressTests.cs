using Dr.Infrastructure.CommandLine.Progress;
using Dr.Runs;
using Dr.Testing.CommandLine;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Infrastructure.Tests.CommandLine;

public sealed class PhaseProgressTests : IDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly StringWriter _text = new();

    private IEnumerable<string> Lines =>
        $"{_text}".Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ', 2)[1]);

    [Fact]
    public async Task A_log_gets_one_line_for_each_phase_and_one_a_minute()
    {
        await using var progress = Create(isTerminal: false);

        progress.Report(new("check", RunEventKind.Started, "check") { Phase = Phases.Check });
        progress.Report(new("check", RunEventKind.Ended, "fits"));
        progress.Report(new("copy", RunEventKind.Started, "copy shop/data", 0, 1200L << 20) { Phase = Phases.Prepare });
        progress.Report(new("list", RunEventKind.Started, "list") { Phase = Phases.Check });
        progress.Report(new("copy", RunEventKind.Progressed, "", 600L << 20));
        Pass(seconds: 119);

        Assert.Equal(
            [
                Phases.Check,
                Phases.Prepare,
                $"{Phases.Prepare}: 600.0 MiB of 1.2 GiB, 10.0 MiB/s, 60.0 s left; copy shop/data",
            ],
            Lines
        );
    }

    [Theory]
    [InlineData(5, 0)]
    [InlineData(20, 1)]
    public async Task A_failed_step_is_shown_only_if_the_run_continues(int seconds, int lines)
    {
        await using (var progress = Create(isTerminal: false))
        {
            progress.Report(new("copy", RunEventKind.Failed, "node2 is down"));
            Pass(seconds);
        }

        Assert.Equal(Enumerable.Repeat("failed: node2 is down", lines), Lines);
    }

    [Fact]
    public async Task A_terminal_gets_one_line_that_fits_and_keeps_the_duration_of_each_phase()
    {
        await using (var progress = Create(isTerminal: true))
        {
            var title = $"copy {new string('x', 200)}\e[2J";
            progress.Report(new("copy", RunEventKind.Started, title, 0, 800L << 20) { Phase = Phases.Restore });
            progress.Report(new("copy", RunEventKind.Progressed, "", 300L << 20));
            Pass(seconds: 12);
        }

        var updates = $"{_text}".Replace(LivePhases.Erase, "", StringComparison.Ordinal).Split('\r');
        Assert.All(updates, update => Assert.InRange(update.Length, 1, 79));
        Assert.StartsWith(
            "   12 s  restoring: 300.0 MiB of 800.0 MiB, 25.0 MiB/s, 20.0 s left; copy",
            updates[^2],
            StringComparison.Ordinal
        );
        Assert.Equal("   12 s  restoring\n", updates[^1]);
    }

    public void Dispose() => _text.Dispose();

    private ProgressView Create(bool isTerminal) =>
        ProgressView.Create(
            Unattended.At("/", _clock) with
            {
                Error = _text,
                IsErrorTerminal = isTerminal,
                Width = 80,
            },
            isQuiet: false,
            isVerbose: false
        );

    private void Pass(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
