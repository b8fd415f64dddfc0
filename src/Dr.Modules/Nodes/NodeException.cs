using Dr.Infrastructure.Hosts;
using Dr.Node.Protocol;

namespace Dr.Modules.Nodes;

/// <summary>A request to dr-node has failed. Only the second line of its message may name files.</summary>
public sealed class NodeException(string host, Failure failure)
    : HostException(
        $"dr-node failed on {host}\n{failure.Reason}",
        "check the node's disks and mounts, and that Dr logs in as root or with sudo"
    )
{
    public FailureKind Kind => failure.Kind;

    public string Reason => failure.Reason;
}
