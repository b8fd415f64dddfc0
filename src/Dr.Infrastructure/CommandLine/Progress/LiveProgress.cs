using System.Collections.Concurrent;
using Dr.Infrastructure.Wording;
using Dr.Runs;
using Spectre.Console;
using SpectreProgress = Spectre.Console.Progress;

namespace Dr.Infrastructure.CommandLine.Progress;

/// <summary>Shows bars for running steps, and prints a line above them for each finished step, so that it stays in the scrollback.</summary>
internal sealed class LiveProgress : ProgressView
{
    // The spinner and "300.0 MiB of 800.0 MiB  125.0 MiB/s  12.0 s".
    private const int WidthOfFigures = 47;

    // A narrower terminal cannot fit a bar next to the title and the figures.
    private const int WidthForBars = 120;

    private readonly IAnsiConsole _console;
    private readonly TimeProvider _clock;
    private readonly int _titleWidth;
    private readonly Lock _lock = new();

    // The renderer reads this under the console's lock, so it must not need ours.
    private readonly ConcurrentDictionary<string, LiveStep> _steps = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource<ProgressContext> _ready = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _drawing;
    private ProgressContext? _context;

    private LiveProgress(ProgramEnvironment environment)
    {
        _console = Consoles.ForProgress(environment);
        _clock = environment.Clock;
        _titleWidth = Math.Max(environment.Width - WidthOfFigures, 12);
        _drawing = new SpectreProgress(_console)
            .AutoClear(true)
            .HideCompleted(true)
            .Columns([
                new SpinnerColumn(Spinner.Known.Dots),
                new TaskDescriptionColumn { Alignment = Justify.Left },
                .. environment.Width >= WidthForBars
                    ? [new ProgressBarColumn { Width = 30 }]
                    : Array.Empty<ProgressColumn>(),
                new StepFiguresColumn(StepOf, _clock),
            ])
            .StartAsync(async context =>
            {
                _ready.SetResult(context);
                await _ended.Task;
            });
    }

    public static async Task<LiveProgress> CreateAsync(ProgramEnvironment environment)
    {
        var view = new LiveProgress(environment);
        view._context = await view._ready.Task;
        return view;
    }

    public override void Report(RunEvent value)
    {
        lock (_lock)
        {
            switch (value.Kind)
            {
                case RunEventKind.Started:
                    Begin(value);
                    break;
                case RunEventKind.Progressed:
                    Advance(value);
                    break;
                default:
                    End(value);
                    break;
            }
        }
    }

    public override async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            foreach (var step in _steps.Values)
            {
                step.Task.StopTask();
            }
        }

        _ended.TrySetResult();
        await _drawing;
        await base.DisposeAsync();
    }

    private void Begin(RunEvent value)
    {
        var task = _context!.AddTask(
            Markup.Escape(Shorten(TerminalText.Escape(value.Text))),
            maxValue: Math.Max(value.Total ?? 1, 1)
        );
        task.IsIndeterminate = value.Total is null;
        _steps[value.Step] = new LiveStep(task, value.Text, value.Total, _clock.GetTimestamp());
    }

    private void Advance(RunEvent value)
    {
        if (_steps.GetValueOrDefault(value.Step) is not { } step)
        {
            return;
        }

        if (value.Text.Length > 0)
        {
            _console.MarkupLine($"[yellow]·[/] {Markup.Escape(step.Title)}: {Markup.Escape(value.Text)}");
        }

        step.Advance(value.Done, value.Total);
        step.BytesPerSecond = value.BytesPerSecond;
    }

    private void End(RunEvent value)
    {
        _steps.TryRemove(value.Step, out var step);
        step?.Task.StopTask();
        var mark = value.Kind == RunEventKind.Ended ? "[green]✓[/]" : "[red]✗[/]";
        var took = step is null ? "" : HumanText.Duration(_clock.GetElapsedTime(step.Started));
        var title = step is null || step.Title == value.Text ? "" : $"{Markup.Escape(step.Title)}: ";
        _console.MarkupLine($"{mark} [grey]{took, 9}[/]  {title}{Markup.Escape(value.Text)}");
    }

    // Cut the middle, because a title begins with its verb and ends with a file name.
    private string Shorten(string title) =>
        title.Length <= _titleWidth
            ? title
            : $"{title[..(_titleWidth / 4)]}…{title[^(_titleWidth - (_titleWidth / 4) - 1)..]}";

    private LiveStep? StepOf(int task) => _steps.Values.FirstOrDefault(step => step.Task.Id == task);
}
