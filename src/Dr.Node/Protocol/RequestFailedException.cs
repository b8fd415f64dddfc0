namespace Dr.Node.Protocol;

/// <summary>Thrown on the node, and sent to Dr as a <see cref="Failure"/>.</summary>
internal sealed class RequestFailedException(FailureKind kind, string reason) : IOException(reason)
{
    public FailureKind Kind => kind;
}
