namespace Dr.Sources.MySql.Planning;

/// <summary>The database server as measured. Unmeasured values are null.</summary>
/// <param name="Address">Host and port, or socket.</param>
/// <param name="Server">For display: <c>MariaDB 10.11.6</c>.</param>
/// <param name="MaxAllowedPacket">The size of the largest statement that it accepts, in bytes.</param>
/// <param name="FreeBytes">Free space in its data directory.</param>
/// <param name="Existing">Tables, views, routines and events in each schema that would be restored into, by name.</param>
public sealed record MeasuredServer(
    string Address,
    string? Server,
    long? MaxConnections,
    long? MaxAllowedPacket,
    long? FreeBytes,
    IReadOnlyDictionary<string, int> Existing
);
