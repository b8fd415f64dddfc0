using System.Text.Json.Serialization;
using Dr.Findings;
using Dr.Infrastructure.Hosts;

namespace Dr.Modules.Measurements;

/// <summary>The measurements of the hosts and the network between them.</summary>
/// <param name="Hosts">The hosts that could be reached.</param>
/// <param name="Links">From each host to every other; empty if all hosts are one machine.</param>
/// <param name="Grades">Every figure that the profile requires, including those that passed.</param>
public sealed record MachinesReport(
    string Profile,
    IReadOnlyList<HostMeasurement> Hosts,
    IReadOnlyList<LinkMeasurement> Links,
    IReadOnlyList<Grade> Grades,
    [property: JsonIgnore] IReadOnlyList<Finding> Findings
)
{
    /// <summary>How long all of it took.</summary>
    public double Seconds { get; init; }

    /// <summary>By host, for parts that check their own ports.</summary>
    [JsonIgnore]
    public IReadOnlyDictionary<string, HostFacts> Facts { get; init; } = new Dictionary<string, HostFacts>();
}
