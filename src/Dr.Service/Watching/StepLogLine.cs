using Dr.Runs;

namespace Dr.Service.Watching;

/// <summary>One event in the log of a job.</summary>
internal sealed record StepLogLine(DateTimeOffset At, string Step, RunEventKind Kind, string Text);
