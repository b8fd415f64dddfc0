using Dr.Runs;

namespace Dr.Infrastructure.CommandLine.Progress;

/// <summary>Shows a run's events on stderr until it is disposed.</summary>
internal abstract class ProgressView : IProgress<RunEvent>, IAsyncDisposable
{
    public static async Task<ProgressView> CreateAsync(ProgramEnvironment environment, bool quiet) =>
        quiet ? new NoProgress()
        : environment.IsErrorTerminal && environment.Variable("TERM") != "dumb"
            ? await LiveProgress.CreateAsync(environment)
        : new LineProgress(environment.Error, environment.Clock);

    public abstract void Report(RunEvent value);

    public virtual ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
