namespace Dr.Modules.Measurements;

/// <summary>What was measured from one host to another.</summary>
/// <param name="Ports">Each port that <paramref name="From"/> has to reach there.</param>
public sealed record LinkMeasurement(string From, string To, IReadOnlyList<PortMeasurement> Ports)
{
    /// <summary>The kernel's round-trip time for a TCP connection, in milliseconds; null if unknown.</summary>
    public double? RoundTrip { get; init; }
}

/// <summary>One port, probed from one host.</summary>
/// <param name="Listener">The expected responder: the program that already serves the port, or <see cref="OurListener"/>.</param>
/// <param name="Detail">The error, if the port is not open.</param>
public sealed record PortMeasurement(RequiredPort Port, PortOutcome Outcome, string Listener, string Detail = "")
{
    /// <summary>A listener that was there for this measurement only.</summary>
    public const string OurListener = "preflight";
}

/// <summary>The result of a probe.</summary>
public enum PortOutcome
{
    /// <summary>The port responded; if the listener is Dr's, with this run's token.</summary>
    Open,

    /// <summary>The connection was refused.</summary>
    Refused,

    /// <summary>There was no response.</summary>
    Silent,

    /// <summary>A router or firewall reported that there is no route.</summary>
    Unreachable,

    /// <summary>Something answered that is not our listener on that host.</summary>
    Stranger,

    /// <summary>It could not be tried.</summary>
    Unmeasured,
}
