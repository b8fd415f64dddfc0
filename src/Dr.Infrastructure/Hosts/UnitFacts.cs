namespace Dr.Infrastructure.Hosts;

/// <summary>How systemd starts a service: its unit with all drop-ins and environment files. May hold secrets, so it is never stored.</summary>
/// <param name="File">The unit file.</param>
/// <param name="Command">The program and its arguments, with variables expanded.</param>
public sealed record UnitFacts(
    string File,
    IReadOnlyList<string> Command,
    IReadOnlyDictionary<string, string> Environment
)
{
    /// <summary>Null for root.</summary>
    public string? User { get; init; }

    public string WorkingDirectory { get; init; } = "/";

    public bool IsWrittenByDr { get; init; }

    /// <summary>Whether the unit is lost when it stops or the machine boots.</summary>
    public bool IsTransient =>
        File.Length == 0
        || File.StartsWith("/run/systemd/transient/", StringComparison.Ordinal)
        || File.StartsWith("/run/systemd/system/", StringComparison.Ordinal);

    public override string ToString() => File;
}
