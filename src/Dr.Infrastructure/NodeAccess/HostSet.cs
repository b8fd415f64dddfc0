using Dr.Infrastructure.Hosts;
using Dr.Recovery;

namespace Dr.Infrastructure.NodeAccess;

/// <summary>The hosts of an inventory, by name, and the one way to reach a machine. Nothing connects before the first command.</summary>
public sealed class HostSet
{
    private readonly Dictionary<string, IHost> _hosts;

    private HostSet(Dictionary<string, IHost> hosts) => _hosts = hosts;

    public IHost this[string name] => _hosts[name];

    public static HostSet Of(Inventory inventory, TimeProvider clock) =>
        new(inventory.Hosts.ToDictionary(entry => entry.Name, entry => Reach(entry.Name, entry.Ssh, clock)));

    /// <param name="access">Null for this machine.</param>
    public static IHost Reach(string name, SshAccess? access, TimeProvider clock, string program = "ssh") =>
        access switch
        {
            null => new LocalHost(name, clock),
            { DaemonSet: { } daemonSet } => new DaemonSetHost(name, access.Address, daemonSet, clock),
            _ => new SshHost(name, access, clock, program),
        };

    /// <summary>A machine that is known by its address only.</summary>
    /// <param name="address">Null for that of the login.</param>
    public static IHost Reach(SshAccess login, TimeProvider clock, string? address = null) =>
        Reach(address ?? login.Address, login with { Address = address ?? login.Address }, clock);

    /// <summary>The output of a command with <see cref="HostCommand.Pipes"/>, without what its login has printed.</summary>
    public static string WithoutLogin(string output) => SshHost.WithoutMark(output);

    public static bool IsOverSsh(IHost host) => host is SshHost or DaemonSetHost;

    /// <summary>Whether this process has lost a command with the pod that gives access to the host, after that timestamp.</summary>
    public static bool HasLostPodSince(IHost host, long timestamp) => (host as DaemonSetHost)?.LostAt > timestamp;
}
