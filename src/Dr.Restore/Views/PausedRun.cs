using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Recovery;
using Dr.Recovery.Running;
using Spectre.Console;

namespace Dr.Restore.Views;

/// <summary>The result of a run that waits for commands of the user.</summary>
internal sealed record PausedRun(
    RunId Run,
    string Paused,
    IReadOnlyList<ManualTask> Tasks,
    IReadOnlyList<Finding> Findings
)
{
    // Written without wrapping, so that a command can be copied.
    public void Show(IAnsiConsole console)
    {
        console.Findings(Findings);
        var output = console.Profile.Out.Writer;
        output.WriteLine(TerminalText.Escape($"NOT restored yet: {Paused}."));
        output.WriteLine("Run these commands as root, in this order:");
        foreach (var (index, task) in Tasks.Index())
        {
            output.WriteLine();
            output.WriteLine(TerminalText.Escape($"{index + 1}. On {task.Host} ({task.Address}). {task.Note}"));
            foreach (var command in task.Commands)
            {
                output.WriteLine(TerminalText.Escape($"     {command}"));
            }
        }

        output.WriteLine();
        output.WriteLine("Then finish and verify the restore:");
        output.WriteLine($"     dr-restore resume {Run}");
    }
}
