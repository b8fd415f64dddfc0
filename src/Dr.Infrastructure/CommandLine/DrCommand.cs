using System.CommandLine;
using Dr.Errors;

namespace Dr.Infrastructure.CommandLine;

/// <summary>One command of a program: its arguments, help and action.</summary>
#pragma warning disable CA1010 // why: Command is enumerable only for collection initialisers; it is never iterated.
public abstract class DrCommand : Command
#pragma warning restore CA1010
{
    private readonly ProgramEnvironment _environment;

    protected DrCommand(ProgramEnvironment environment, string name, string description)
        : base(name, description)
    {
        _environment = environment;
        SetAction(
            async (parsed, cancellationToken) =>
            {
                var invocation = new Invocation(parsed, _environment);
                try
                {
                    return ExitCodes.Of(
                        await Wrapper(invocation, () => RunAsync(invocation, cancellationToken), cancellationToken)
                    );
                }
                finally
                {
                    await invocation.DisposeOwnedAsync();
                }
            }
        );
    }

    /// <summary>Runs the command. A program replaces it to handle the outcomes of all its commands in one place.</summary>
    public Func<Invocation, Func<Task<ErrorCode?>>, CancellationToken, Task<ErrorCode?>> Wrapper { get; set; } =
        (_, run, _) => run();

    /// <summary>Example command lines for the help.</summary>
    public abstract IReadOnlyList<Example> Examples { get; }

    /// <summary>Whether closing the terminal cancels the command, as Ctrl+C does. If false, the command handles SIGHUP itself.</summary>
    public virtual bool EndsWithTerminal => true;

    /// <summary>Returns null on success, or a code if a result was printed but shows a problem.</summary>
    /// <exception cref="DrException">The command produced no result.</exception>
    protected abstract Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken);
}

/// <summary>A command line that a reader can copy.</summary>
public sealed record Example(string CommandLine, string Purpose);
