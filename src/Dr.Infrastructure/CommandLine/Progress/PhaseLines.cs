namespace Dr.Infrastructure.CommandLine.Progress;

/// <summary>For a log or a pipe: one line for each phase, and one a minute in between.</summary>
internal sealed class PhaseLines(ProgramEnvironment environment) : PhaseView(environment.Clock, TimeSpan.FromSeconds(5))
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMinutes(1);

    private long _written = environment.Clock.GetTimestamp();

    protected override void BeginPhase() => WriteNote(Phase!);

    protected override void WriteNote(string text)
    {
        _written = environment.Clock.GetTimestamp();
        var now = environment.Clock.GetUtcNow().UtcDateTime;
        environment.Error.WriteLine(
            TerminalText.Escape($"{now:yyyy-MM-dd'T'HH:mm:ss'Z'} {text.ReplaceLineEndings(" ")}")
        );
        environment.Error.Flush();
    }

    protected override void Update(StepActivity activity)
    {
        if (environment.Clock.GetElapsedTime(_written) >= s_interval)
        {
            WriteNote(Phase is null ? $"{activity}" : $"{Phase}: {activity}");
        }
    }
}
