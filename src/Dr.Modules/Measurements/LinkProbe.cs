using System.Globalization;
using Dr.Infrastructure.Hosts;

namespace Dr.Modules.Measurements;

/// <summary>Probes all peers from one host, in parallel.</summary>
public sealed class LinkProbe(IHost host)
{
    // The kernel retransmits its first packet after one and three seconds. Packet loss must not be reported as a blocked port.
    private const int ConnectSeconds = 5;
    private const string Nothing = "-";

    private static readonly string s_script = EmbeddedScript.Read(typeof(LinkProbe), "probe-links.sh");

    /// <returns>The outcome of each probe, and the round trip to each peer if it could be measured.</returns>
    /// <exception cref="HostException">The host cannot be reached.</exception>
    public async Task<LinkAnswers> CallAsync(IReadOnlyList<PortCall> calls, CancellationToken cancellationToken)
    {
        var lines = string.Join('\n', calls.Select(Line)) + "\n";
        var command = HostCommand.Shell(s_script, $"{ConnectSeconds}") with { Input = lines };
        var output = await host.RequireAsync("call its peers", command, cancellationToken);
        return LinkAnswers.Parse(output, calls);
    }

    private static string Line(PortCall call, int index)
    {
        var protocol = call.Port.Protocol == PortProtocol.Tcp ? "tcp" : "udp";
        var word = call.Word is null ? Nothing : $"'{call.Word}'";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{protocol} {index} {call.Address} {call.Port.Number} {word} {call.To}"
        );
    }
}

/// <summary>One port of a peer to probe.</summary>
/// <param name="Word">TCP: the token that Dr's listener sends, or null if a service has the port. UDP: the token to send.</param>
public sealed record PortCall(string To, string Address, RequiredPort Port, string? Word);
