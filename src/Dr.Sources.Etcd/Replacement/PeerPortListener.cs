using Dr.Infrastructure.Hosts;
using Dr.Modules.Measurements;
using Dr.Recovery;

namespace Dr.Sources.Etcd.Replacement;

/// <summary>
/// A member's peer port. On the host of a new member Dr listens there temporarily, because a firewall that rejects a connection is
/// indistinguishable from a closed port.
/// </summary>
internal sealed record PeerPortListener(Uri Peer)
{
    private const string Rejected = "refused although something listens there, so a firewall rejects it";

    public RequiredPort Port => new(Peer.Port, PortProtocol.Tcp, "etcd's peers", [], []);

    public PortCall Call => new(Peer.IdnHost, Peer.IdnHost, Port, null);

    private Listeners? Ours { get; init; }

    /// <summary>How to interpret a refused connection.</summary>
    private (PortOutcome Outcome, string Detail) Refused { get; init; } = (PortOutcome.Refused, Rejected);

    /// <summary>Listens there, unless another program does.</summary>
    public static async Task<PeerPortListener> OpenAsync(
        IHost host,
        Uri peer,
        RunId run,
        CancellationToken cancellationToken
    )
    {
        var listener = new PeerPortListener(peer);
        if (IsInSandbox(host))
        {
            return listener with { Refused = (PortOutcome.Open, "") };
        }

        var listeners = new Listeners(host, Listeners.Word($"{run}", host.Name));
        try
        {
            var opened = await listeners.OpenAsync([listener.Port], cancellationToken);
            return opened.Count > 0 ? listener with { Ours = listeners } : listener;
        }
        catch (HostException exception)
        {
            return listener with { Refused = (PortOutcome.Unmeasured, exception.Message) };
        }
    }

    /// <summary>Removes preflight listeners from the host, including those of a killed preflight.</summary>
    public static Task CloseAsync(IHost host, CancellationToken cancellationToken) =>
        IsInSandbox(host)
            ? Task.CompletedTask
            : new PreflightTraces(host, isOwn: true).SweepAsync(null, cancellationToken);

    /// <exception cref="HostException">Another preflight removed the listener, so a refused connection does not indicate a firewall.</exception>
    public Task EnsureOpenAsync(CancellationToken cancellationToken) =>
        Ours?.ReceivedAsync(0, cancellationToken) ?? Task.CompletedTask;

    /// <summary>Interprets the result of a connection attempt.</summary>
    public (PortOutcome Outcome, string Detail) Evaluate((PortOutcome Outcome, string Detail) answer) =>
        answer.Outcome == PortOutcome.Refused ? Refused : answer;

    // Sandbox members are processes on this machine, with no firewall between them.
    private static bool IsInSandbox(IHost host) => host.Machine == LocalHost.ThisMachine;
}
