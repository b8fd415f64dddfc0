using Dr.Errors;

namespace Dr.Segments;

/// <summary>A source's history cannot be continued from the position reached. The message is stored unencrypted.</summary>
public sealed class GapException(string reason) : DrException(ErrorCode.Failed, reason, "take a new recovery point");
