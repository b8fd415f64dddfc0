using Spectre.Console;

namespace Dr.Infrastructure.CommandLine;

/// <summary>Consoles for text output: coloured on a terminal that supports it, otherwise plain.</summary>
internal static class Consoles
{
    // why: a pipe has no width, and a wrapped row of a table cannot be grepped
    private const int Unwrapped = 4096;

    /// <summary>Writes a complete result. If the output is piped, trailing table padding is removed.</summary>
    public static void WriteResult(ProgramEnvironment environment, Action<IAnsiConsole> write)
    {
        if (environment.IsOutTerminal)
        {
            write(Create(environment, environment.Out, isTerminal: true));
            return;
        }

        using var text = new StringWriter();
        write(Create(environment, text, isTerminal: false));
        foreach (var line in text.ToString().TrimEnd('\n').Split('\n'))
        {
            environment.Out.WriteLine(line.TrimEnd());
        }

        environment.Out.Flush();
    }

    public static IAnsiConsole ForProgress(ProgramEnvironment environment) =>
        Create(environment, environment.Error, environment.IsErrorTerminal);

    private static IAnsiConsole Create(ProgramEnvironment environment, TextWriter writer, bool isTerminal)
    {
        // A dumb terminal prints escape codes literally.
        var hasCodes = isTerminal && environment.Variable("TERM") != "dumb";
        var console = AnsiConsole.Create(
            new AnsiConsoleSettings
            {
                Ansi = hasCodes ? AnsiSupport.Yes : AnsiSupport.No,
                ColorSystem =
                    hasCodes && environment.Variable("NO_COLOR") is null
                        ? ColorSystemSupport.Standard
                        : ColorSystemSupport.NoColors,
                Interactive = isTerminal ? InteractionSupport.Yes : InteractionSupport.No,
                Out = new TextOutput(writer, isTerminal, environment.TextWidth(isTerminal)),
            }
        );
        console.Profile.Width = isTerminal ? environment.Width : Unwrapped;
        console.Pipeline.Attach(new EscapingHook());
        return console;
    }
}
