namespace Dr.Errors;

/// <summary>An operation failed or its result is unknown. An expected problem is a <see cref="Findings.Finding"/> instead.</summary>
/// <param name="code">Decides the exit code.</param>
/// <param name="message">What was attempted, on what, why it failed: lower case, no full stop, no secret.</param>
/// <param name="hint">The next step, one imperative sentence.</param>
/// <param name="innerException">The cause, if there is one.</param>
public class DrException(ErrorCode code, string message, string hint, Exception? innerException = null)
    : Exception(message, innerException)
{
    public ErrorCode Code { get; } = code;

    public string Hint { get; } = hint;

    /// <summary>Set by a command that would have changed a cluster, if it has failed before that.</summary>
    public bool HasChangedNothing { get; set; }

    public DrException WithHint(string better) =>
        new(Code, Message, better, this) { HasChangedNothing = HasChangedNothing };
}
