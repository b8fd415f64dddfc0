using System.CommandLine;
using System.CommandLine.Help;
using System.Runtime.InteropServices;

namespace Dr.Infrastructure.CommandLine;

/// <summary>A program made of commands: parses, runs one of them, and turns every outcome into an exit code.</summary>
public static class CommandLineProgram
{
    /// <returns>The exit code, see <see cref="ExitCodes"/>. Never throws.</returns>
    public static async Task<int> RunAsync(
        string name,
        string description,
        IReadOnlyList<CommandGroup> groups,
        IReadOnlyList<string> arguments,
        ProgramEnvironment environment,
        params IEnumerable<Option> shared
    )
    {
        var json = arguments.Contains(CommonOptions.Json);
        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => Cancel(signal, stop));
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal => Cancel(signal, stop));
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal => Cancel(signal, stop));
        try
        {
            var parsed = Root(name, description, groups, environment, shared)
                .Parse(arguments.Count == 0 ? ["--help"] : arguments, new ParserConfiguration());
            ParseErrors.ThrowIfAny(parsed, name);
            if (parsed.CommandResult.Command is DrCommand { EndsWithTerminal: false })
            {
                hangUp.Dispose();
            }

            return await parsed.InvokeAsync(
                new InvocationConfiguration
                {
                    Output = environment.Out,
                    Error = environment.Error,
                    EnableDefaultExceptionHandler = false,
                    ProcessTerminationTimeout = null,
                },
                stop.Token
            );
        }
        catch (Exception exception)
        {
            var error = PrintedError.Of(exception, stop.IsCancellationRequested);
            error.Print(environment, json);
            return ExitCodes.Of(error.Code);
        }
    }

    /// <summary>The command tree. Parsing with it runs nothing.</summary>
    /// <param name="groups">In the order of the help. The last one also gets <c>completion</c>.</param>
    /// <param name="shared">Further options that every command has.</param>
    public static RootCommand Root(
        string name,
        string description,
        IReadOnlyList<CommandGroup> groups,
        ProgramEnvironment environment,
        params IEnumerable<Option> shared
    )
    {
        var root = new RootCommand(description);
        var help = root.Options.OfType<HelpOption>().Single();
        groups =
        [
            .. groups.SkipLast(1),
            groups[^1] with
            {
                Commands = [.. groups[^1].Commands, new CompletionCommand(environment, name)],
            },
        ];
        help.Action = new HelpText(name, groups, environment.Width);
        foreach (var option in CommonOptions.Create().Concat(shared))
        {
            root.Options.Add(option);
        }

        foreach (var command in groups.SelectMany(group => group.Commands))
        {
            root.Subcommands.Add(command);
        }

        return root;
    }

    // The first signal requests a clean shutdown; the second terminates immediately.
    private static void Cancel(PosixSignalContext signal, CancellationTokenSource stop)
    {
        // The handler of a command runs first, and may have passed the signal on.
        if (signal.Cancel)
        {
            return;
        }

        signal.Cancel = !stop.IsCancellationRequested;
        stop.Cancel();
    }
}
