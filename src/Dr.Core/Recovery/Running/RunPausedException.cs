using Dr.Errors;
using Dr.Findings;

namespace Dr.Recovery.Running;

/// <summary>A manual step waits for commands that the user must run. The run keeps its hosts, and a resume continues with that step.</summary>
/// <param name="why">What the step waits for.</param>
/// <param name="tasks">In order.</param>
public sealed class RunPausedException(RunId run, string why, IReadOnlyList<ManualTask> tasks)
    : DrException(ErrorCode.Degraded, why, $"run the commands, then `dr-restore resume {run}`")
{
    public RunId Run => run;

    public IReadOnlyList<ManualTask> Tasks => tasks;

    /// <summary>What the user should know or correct before running the commands.</summary>
    public IReadOnlyList<Finding> Findings { get; init; } = [];
}

/// <summary>Commands for a root shell on one host. They hold no secret.</summary>
/// <param name="Note">What they do, and what to wait for.</param>
public sealed record ManualTask(string Host, string Address, string Note, IReadOnlyList<string> Commands);
