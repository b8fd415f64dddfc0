using System.Text.Json.Serialization;

namespace Dr.Modules.Measurements;

/// <summary>A port that others have to reach.</summary>
/// <param name="Purpose">What for, in a few words.</param>
/// <param name="Roles">The roles that serve it.</param>
/// <param name="From">The roles that must reach it.</param>
public sealed record RequiredPort(
    int Number,
    PortProtocol Protocol,
    string Purpose,
    [property: JsonIgnore] IReadOnlyList<string> Roles,
    [property: JsonIgnore] IReadOnlyList<string> From
)
{
    /// <summary>The process names that may hold the port. Any other process is a conflict.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> Owners { get; init; } = [];

    /// <summary>Whether the restored cluster needs it, so that a failure blocks the restore. Otherwise a failure is only reported.</summary>
    public bool IsVital { get; init; } = true;

    /// <summary><c>TCP 2380</c>.</summary>
    public override string ToString() => $"{(Protocol == PortProtocol.Tcp ? "TCP" : "UDP")} {Number}";
}

public enum PortProtocol
{
    Tcp,
    Udp,
}
