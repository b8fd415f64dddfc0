namespace Dr.Recovery.Running;

/// <summary>Does one kind of step. MUST be idempotent: a run that was killed in the middle of it calls it again.</summary>
public interface IStepAction
{
    /// <summary>As plans name it.</summary>
    string Name { get; }

    /// <summary>
    /// Whether a resumed run repeats the step even if it had finished. True for cheap steps whose effect may not last, such as starting
    /// a process or claiming a host.
    /// </summary>
    bool RerunOnResume => false;

    /// <summary>True if it only reads or writes temporary files. A run that fails before any other step begins releases its hosts.</summary>
    bool IsPreparation => false;

    /// <summary>The phase of the progress that begins with it; null if it belongs to the current one.</summary>
    string? Phase => null;

    /// <exception cref="Dr.Errors.DrException">It could not be done; the run stops here and can be resumed.</exception>
    Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken);
}
