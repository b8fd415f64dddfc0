using Dr.Runs;

namespace Dr.Infrastructure.CommandLine.Progress;

/// <summary>Shows a run's events on stderr until it is disposed.</summary>
internal abstract class ProgressView : IProgress<RunEvent>, IAsyncDisposable
{
    public static ProgressView Create(ProgramEnvironment environment, bool isQuiet, bool isVerbose) =>
        isQuiet ? new NoProgress()
        : isVerbose ? new StepLines(environment.Error, environment.Clock)
        : environment.IsErrorTerminal && environment.Variable("TERM") != "dumb" ? new LivePhases(environment)
        : new PhaseLines(environment);

    public abstract void Report(RunEvent value);

    public virtual ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
