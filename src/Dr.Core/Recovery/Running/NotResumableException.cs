using Dr.Errors;

namespace Dr.Recovery.Running;

/// <summary>A step fails in each resume of its run. The hint says what to do instead.</summary>
public sealed class NotResumableException(string message, string hint) : DrException(ErrorCode.Failed, message, hint);
