using Dr.Errors;
using Spectre.Console;

namespace Dr.Infrastructure.CommandLine;

/// <summary>Prompts before a destructive action. The answer is a word that is not typed out of habit.</summary>
internal sealed class Confirmation(ProgramEnvironment environment)
{
    /// <summary>Fails at the start of a command, before any work, if there is no terminal to prompt on.</summary>
    public void EnsureInteractive()
    {
        if (!environment.IsInTerminal || !environment.IsErrorTerminal)
        {
            throw new DrException(
                ErrorCode.Usage,
                "cannot ask for confirmation: this is not a terminal",
                "run the same command in a terminal, where it shows what it will do and asks; or add --yes"
            );
        }
    }

    public async Task AskAsync(Action<IAnsiConsole> consequences, string word, CancellationToken cancellationToken)
    {
        EnsureInteractive();
        var console = Consoles.ForProgress(environment);
        consequences(console);
        console.WriteLine();
        console.Markup($"Type [bold]{Markup.Escape(word)}[/] to continue: ");
        // ReadLine cannot be cancelled by Ctrl+C.
        var answer = await Task.Run(environment.In.ReadLine, CancellationToken.None).WaitAsync(cancellationToken);
        if (answer?.Trim() != word)
        {
            throw new DrException(
                ErrorCode.Cancelled,
                $"not confirmed: expected '{word}'; nothing was changed",
                "run the command again, and type the name as it is shown"
            );
        }
    }
}
