using Dr.Infrastructure.Hosts;
using Dr.Recovery;

namespace Dr.Modules.Topology;

/// <summary>Runs etcd members in another way than as systemd units. It supplies the tools, and decides the members' flags.</summary>
public interface IMemberRuntime
{
    /// <summary>How an operator starts a stopped member again, in one sentence.</summary>
    string StartAgain { get; }

    IHostServices On(IHost host);

    /// <summary>Where the tool that restores the snapshot is before the members' data is written. It is removed when the host is released.</summary>
    string RestorerOn(HostEntry host);
}
