using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Measurements;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Machines.Grading;

namespace Dr.Sources.Machines.Preflight;

/// <summary>Opens listeners on all hosts and tests each from every other host. The cleanup at the end of the preflight closes them.</summary>
/// <remarks>
/// UDP is not echoed. Each host sends to every other, and Dr reads what was received over its own connection. This measures each
/// direction separately, whereas a missing echo would not show which direction is blocked.
/// </remarks>
internal sealed class LinkMeasuring(Inventory inventory, string run)
{
    private static readonly string[] s_anybody = ["systemd", "docker-proxy", "an unknown program"];

    /// <param name="machines">The reachable hosts that have a machine to themselves.</param>
    public async Task<IReadOnlyList<LinkMeasurement>> MeasureAsync(
        IReadOnlyList<Machine> machines,
        CancellationToken cancellationToken
    )
    {
        var served = await Task.WhenAll(machines.Select(machine => ServeAsync(machine, cancellationToken)));
        var called = await Task.WhenAll(machines.Select(machine => CallAsync(machine, served, cancellationToken)));
        var links = called.SelectMany(from => from).ToList();
        var received = await Task.WhenAll(
            served.Select(host => ReceiveAsync(host, machines, links, cancellationToken))
        );
        return
        [
            .. links.Select(link =>
                WithReceived(link, served.Zip(received).First(pair => pair.First.Name == link.To).Second)
            ),
        ];
    }

    /// <summary>A finding for each required port that an unexpected program is using.</summary>
    public static IEnumerable<Finding> Taken(Machine machine, Inventory inventory) =>
        RequiredPorts
            .Of(machine.Entry, inventory)
            .Select(required => required.Port)
            // Member ports are checked by the etcd preflight, which knows whether the listener is the expected member.
            .Where(port => port.Owners.Count > 0 && !port.Owners.Contains(RoleNames.Etcd))
            .Select(port => (Port: port, Holder: Holder(machine, port)))
            .Where(held => held.Holder is { } name && !held.Port.Owners.Concat(s_anybody).Contains(name))
            .Select(held => new Finding(
                held.Port.IsVital ? Severity.Critical : Severity.Warning,
                Codes.Network.PortTaken,
                machine.Entry.Name,
                $"{held.Port} of {machine.Entry.Name} is needed for {held.Port.Purpose}, but {held.Holder} is using it",
                $"stop {held.Holder} there, or move it to another port"
            ));

    private async Task<ServedHost> ServeAsync(Machine machine, CancellationToken cancellationToken)
    {
        var required = RequiredPorts.Of(machine.Entry, inventory).DistinctBy(needed => $"{needed.Port}").ToList();
        var free = required.Select(needed => needed.Port).Where(port => Holder(machine, port) is null).ToList();
        var host = new ServedHost(
            machine,
            required,
            new Listeners(machine.Host, Listeners.Word(run, machine.Entry.Name))
        );
        try
        {
            return host with { Ours = await host.Listeners.OpenAsync(free, cancellationToken) };
        }
        catch (HostException exception)
        {
            return host with { Failure = $"{exception.Message}; {exception.Hint}" };
        }
    }

    private static string? Holder(Machine machine, RequiredPort port)
    {
        var isTcp = port.Protocol == PortProtocol.Tcp;
        return machine.Facts!.Holders.TryGetValue((isTcp, port.Number), out var holder) ? holder
            : isTcp && machine.Facts.Listening.Any(listener => listener.Port == port.Number) ? "an unknown program"
            : null;
    }

    private async Task<IReadOnlyList<LinkMeasurement>> CallAsync(
        Machine from,
        IReadOnlyList<ServedHost> served,
        CancellationToken cancellationToken
    )
    {
        var targets = served
            .Where(host => host.Machine != from)
            .Select(host =>
                (
                    Host: host,
                    Ports: host.Required.Where(needed => needed.Port.From.Intersect(from.Entry.Roles).Any()).ToList()
                )
            )
            .ToList();
        var calls = targets
            .SelectMany(target =>
                target
                    .Ports.Where(needed => target.Host.IsServed(needed.Port))
                    .Select(needed => Call(from, target.Host, needed))
            )
            .ToList();
        LinkAnswers? answers = null;
        await from.TryAsync(
            Codes.Network.Unmeasured,
            async () => answers = await new LinkProbe(from.Host).CallAsync(calls, cancellationToken),
            Severity.Warning
        );
        var outcomes = calls
            .Zip(
                answers?.Outcomes
                    ?? [.. calls.Select(_ => (PortOutcome.Unmeasured, $"{from.Entry.Name} could not run the test"))]
            )
            .ToDictionary(pair => (pair.First.To, $"{pair.First.Port}"), pair => pair.Second);
        return
        [
            .. targets.Select(target => new LinkMeasurement(
                from.Entry.Name,
                target.Host.Name,
                [.. target.Ports.Select(port => target.Host.Measured(port.Port, outcomes))]
            )
            {
                RoundTrip = answers?.RoundTrips.TryGetValue(target.Host.Name, out var time) == true ? time : null,
            }),
        ];
    }

    private PortCall Call(Machine from, ServedHost to, (RequiredPort Port, string Address) required) =>
        new(
            to.Name,
            required.Address,
            required.Port,
            required.Port.Protocol == PortProtocol.Udp ? Datagram(from)
                : to.IsOurs(required.Port) ? Listeners.Word(run, to.Name)
                : null
        );

    private async Task<IReadOnlySet<(int Port, string From)>> ReceiveAsync(
        ServedHost host,
        IReadOnlyList<Machine> machines,
        IReadOnlyList<LinkMeasurement> links,
        CancellationToken cancellationToken
    )
    {
        var callers = machines
            .Where(machine => machine != host.Machine)
            .ToDictionary(Datagram, machine => machine.Entry.Name);
        var sent = links.Where(link => link.To == host.Name).Sum(link => link.Ports.Count(IsSent));
        if (host.Ours.Count == 0)
        {
            return new HashSet<(int, string)>();
        }

        var received = await host.Listeners.ReceivedAsync(sent, cancellationToken);
        return received
            .Where(call => callers.ContainsKey(call.Word))
            .Select(call => (call.Port, callers[call.Word]))
            .ToHashSet();
    }

    private static bool IsSent(PortMeasurement port) =>
        port is { Port.Protocol: PortProtocol.Udp, Listener: PortMeasurement.OurListener, Outcome: PortOutcome.Open };

    private string Datagram(Machine from) => $"{run} {from.Entry.Name}";

    private static LinkMeasurement WithReceived(LinkMeasurement link, IReadOnlySet<(int Port, string From)> received) =>
        link with
        {
            Ports =
            [
                .. link.Ports.Select(port =>
                    port is { Port.Protocol: PortProtocol.Udp, Listener: PortMeasurement.OurListener }
                        ? WithReceived(port, received.Contains((port.Port.Number, link.From)))
                        : port
                ),
            ],
        };

    private static PortMeasurement WithReceived(PortMeasurement port, bool isReceived)
    {
        if (isReceived)
        {
            return port with { Outcome = PortOutcome.Open, Detail = "" };
        }

        var isLost = port.Outcome == PortOutcome.Open;
        return isLost ? port with { Outcome = PortOutcome.Silent, Detail = "not received" } : port;
    }

    /// <summary>A host and its listeners.</summary>
    private sealed record ServedHost(
        Machine Machine,
        IReadOnlyList<(RequiredPort Port, string Address)> Required,
        Listeners Listeners
    )
    {
        public IReadOnlySet<(PortProtocol Protocol, int Port)> Ours { get; init; } = new HashSet<(PortProtocol, int)>();

        public string? Failure { get; init; }

        public string Name => Machine.Entry.Name;

        public bool IsOurs(RequiredPort port) => Ours.Contains((port.Protocol, port.Number));

        // Dr cannot make another program's UDP service respond.
        public bool IsServed(RequiredPort port) =>
            IsOurs(port) || (port.Protocol == PortProtocol.Tcp && Holder(Machine, port) is not null);

        public PortMeasurement Measured(
            RequiredPort port,
            IReadOnlyDictionary<(string, string), (PortOutcome Outcome, string Detail)> outcomes
        )
        {
            var holder = Holder(Machine, port);
            var (outcome, detail) =
                outcomes.TryGetValue((Name, $"{port}"), out var called) ? called
                : holder is not null
                    ? (PortOutcome.Unmeasured, $"{holder} is using it and does not answer test packets")
                : (PortOutcome.Unmeasured, Failure ?? "no listener could be opened there");
            return new PortMeasurement(port, outcome, holder ?? PortMeasurement.OurListener, detail);
        }
    }
}
