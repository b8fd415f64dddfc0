using Dr.Errors;

namespace Dr.Infrastructure.Hosts;

/// <summary>An operation on a host failed.</summary>
public class HostException(string message, string hint, Exception? innerException = null)
    : DrException(ErrorCode.Failed, message, hint, innerException)
{
    /// <summary>Whether the host could not be reached. This may be temporary, as during a reboot.</summary>
    public bool IsUnreachable { get; init; }

    /// <summary>Whether the command has not started, and another attempt may succeed.</summary>
    internal bool MayBeRetried { get; init; }
}
