using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Measurements;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Etcd.Replacement;

/// <summary>
/// Tests the peer port in both directions between the hosts of joining members and the running members. Each side connects to the
/// other, and an unreachable member never receives its data.
/// </summary>
/// <param name="joining">Members that need not listen yet.</param>
internal sealed class PeerConnectivity(HostSet hosts, IReadOnlyList<EtcdMemberEntry> joining)
{
    /// <param name="run">Identifies the temporary listeners on the hosts of the joining members.</param>
    /// <param name="listening">The other members' peer URLs, from the member list.</param>
    /// <param name="cancellationToken">The temporary listeners are removed even on cancellation.</param>
    /// <returns>A finding for each peer URL that some host cannot reach.</returns>
    public async Task<IReadOnlyList<Finding>> FindBlockedAsync(
        RunId run,
        IEnumerable<EtcdMemberEntry> running,
        IReadOnlyList<Uri> listening,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var there = await Task.WhenAll(
                joining.Select(member =>
                    PeerPortListener.OpenAsync(hosts[member.Host], member.PeerUrl, run, cancellationToken)
                )
            );
            var others = listening.Select(peer => new PeerPortListener(peer)).ToList();
            var called = await Task.WhenAll(
                joining
                    .Select(member => CallAsync(member.Host, others, cancellationToken))
                    .Concat(running.Select(member => CallAsync(member.Host, there, cancellationToken)))
            );
            await Task.WhenAll(there.Select(listener => listener.EnsureOpenAsync(cancellationToken)));
            return
            [
                .. called
                    .SelectMany(calls => calls)
                    .Where(call => call.Answer.Outcome != PortOutcome.Open)
                    .GroupBy(call => (call.To.Peer, call.Answer.Outcome))
                    .Select(same => Blocked([.. same])),
            ];
        }
        finally
        {
            await CloseAsync(CancellationToken.None);
        }
    }

    /// <summary>Removes our listeners, also those that a killed preflight has left: they hold the port of the member.</summary>
    public Task CloseAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(joining.Select(member => PeerPortListener.CloseAsync(hosts[member.Host], cancellationToken)));

    private async Task<IEnumerable<PeerCall>> CallAsync(
        string from,
        IReadOnlyList<PeerPortListener> listeners,
        CancellationToken cancellationToken
    )
    {
        var calls = listeners.Select(listener => listener.Call).ToList();
        var answers = await new LinkProbe(hosts[from]).CallAsync(calls, cancellationToken);
        return listeners.Zip(
            answers.Outcomes,
            (listener, answer) => new PeerCall(from, listener, listener.Evaluate(answer))
        );
    }

    private static Finding Blocked(IReadOnlyList<PeerCall> calls)
    {
        var peer = calls[0].To.Peer;
        var (outcome, detail) = calls[0].Answer;
        var place = $"{calls[0].To.Port} of {peer.IdnHost} (etcd's peers)";
        var callers = string.Join(", ", calls.Select(call => call.From));
        return outcome == PortOutcome.Unmeasured
            ? new Finding(
                Severity.Warning,
                Codes.Network.Unmeasured,
                peer.IdnHost,
                $"{place} could not be tested from {callers}: {detail}",
                "test it by hand; a check that could not run does not count as passed"
            )
            : new Finding(
                Severity.Critical,
                Codes.Network.PortBlocked,
                peer.IdnHost,
                $"{place} cannot be reached from {callers}: {detail}",
                $"allow the port on {peer.IdnHost} (`nft list ruleset`, `iptables -S`, `firewall-cmd --list-all`) and in any firewall in between"
            );
    }

    private sealed record PeerCall(string From, PeerPortListener To, (PortOutcome Outcome, string Detail) Answer);
}
