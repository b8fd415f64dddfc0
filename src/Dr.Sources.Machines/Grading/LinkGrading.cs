using Dr.Findings;
using Dr.Modules.Measurements;

namespace Dr.Sources.Machines.Grading;

/// <summary>Reports network problems between hosts, with the likely cause. Pure.</summary>
public static class LinkGrading
{
    /// <summary>Grades round trips between hosts that share a role with a latency requirement.</summary>
    public static IEnumerable<Graded> RoundTrips(
        IReadOnlyList<LinkMeasurement> links,
        IReadOnlyList<HostMeasurement> hosts,
        HardwareProfile profile
    )
    {
        var roles = hosts.ToDictionary(host => host.Host, host => host.Roles);
        foreach (var link in links.Where(link => roles.ContainsKey(link.From) && roles.ContainsKey(link.To)))
        {
            string[] shared = [.. roles[link.From].Intersect(roles[link.To])];
            if (profile.For(shared, Figures.RoundTrip) is { } asked)
            {
                yield return Grade.Of(
                    Figures.RoundTrip,
                    $"{link.From}{Acceptance.Link}{link.To}",
                    link.RoundTrip,
                    asked,
                    HostGrading.Asks(profile, shared)
                );
            }
        }
    }

    /// <summary>One finding per host, port and kind of failure, and one for each pair of hosts with no connectivity at all.</summary>
    public static IEnumerable<Finding> Ports(IReadOnlyList<LinkMeasurement> links)
    {
        var dead = links.Where(IsDead).ToList();
        var calls = links
            .Except(dead)
            .SelectMany(link => link.Ports.Select(port => new Call(link.From, link.To, port)))
            .Where(call => call.Measured.Outcome != PortOutcome.Open)
            .ToLookup(call => call.Measured.Outcome == PortOutcome.Unmeasured);
        return
        [
            .. dead.Select(Dead),
            .. calls[false]
                .GroupBy(call => (call.To, Port: $"{call.Measured.Port}", call.Measured.Outcome))
                .Select(same => Closed([.. same])),
            .. calls[true].GroupBy(call => (call.To, call.Measured.Detail)).Select(same => Skipped([.. same])),
        ];
    }

    private static bool IsDead(LinkMeasurement link) =>
        link.Ports.Count > 1 && link.Ports.All(port => port.Outcome is PortOutcome.Silent or PortOutcome.Unreachable);

    private static Finding Dead(LinkMeasurement link) =>
        new(
            Severity.Critical,
            Codes.Network.NoWay,
            $"{link.From}{Acceptance.Link}{link.To}",
            $"nothing that {link.From} sends reaches {link.To}, on any port: "
                + (
                    link.Ports[0].Outcome == PortOutcome.Unreachable
                        ? $"no route, or a firewall rejects everything ({link.Ports[0].Detail})"
                        : "a link is down, or a firewall drops everything"
                ),
            $"on {link.From}, check `ip route get` for the address of {link.To}; then check the firewall on {link.To} and the network in between"
        );

    private static Finding Closed(IReadOnlyList<Call> calls)
    {
        var to = calls[0].To;
        var measured = calls[0].Measured;
        var (code, why, hint) = Reason(to, measured);
        return new Finding(
            measured.Port.IsVital ? Severity.Critical : Severity.Warning,
            code,
            to,
            $"{measured.Port} of {to} ({measured.Port.Purpose}) cannot be reached from {Callers(calls)}: {why}",
            hint
        );
    }

    private static Finding Skipped(IReadOnlyList<Call> calls) =>
        new(
            Severity.Warning,
            Codes.Network.Unmeasured,
            calls[0].To,
            $"{string.Join(", ", calls.Select(call => $"{call.Measured.Port}").Distinct())} of {calls[0].To} could not be tested from {Callers(calls)}: {calls[0].Measured.Detail}",
            "test it by hand; a check that could not run does not count as passed"
        );

    private static string Callers(IReadOnlyList<Call> calls) =>
        string.Join(", ", calls.Select(call => call.From).Distinct());

    private static (string Code, string Why, string Hint) Reason(string to, PortMeasurement measured)
    {
        var port = measured.Port;
        var firewall =
            $"allow {measured.Port} on {to} (`nft list ruleset`, `iptables -S`, `firewall-cmd --list-all`) and in any firewall in between";
        var isOurs = measured.Listener == PortMeasurement.OurListener;
        return measured.Outcome switch
        {
            PortOutcome.Refused when isOurs => (
                Codes.Network.PortBlocked,
                "refused although our listener was there, so a firewall rejects it",
                firewall
            ),
            PortOutcome.Refused => (
                Codes.Network.PortClosed,
                $"{measured.Listener} on {to} does not listen on the address that its peers use",
                $"configure {measured.Listener} to listen on the address of {to} (`ss -ltnp sport = :{port.Number}` shows its current address)"
            ),
            PortOutcome.Silent => (
                Codes.Network.PortBlocked,
                "no response while other ports answer, so a firewall drops it",
                firewall
            ),
            PortOutcome.Unreachable => (
                Codes.Network.PortBlocked,
                $"{measured.Detail}, while other ports answer, so a firewall rejects it",
                firewall
            ),
            PortOutcome.Stranger => (
                Codes.Network.Stranger,
                "a different host answered: the address is used twice, or there is NAT in between",
                $"compare the address of {to} in the inventory with `ip address` on it"
            ),
            _ => throw new InvalidOperationException($"{measured.Outcome} closes nothing"),
        };
    }

    /// <summary>One port, tested from one host.</summary>
    private sealed record Call(string From, string To, PortMeasurement Measured);
}
