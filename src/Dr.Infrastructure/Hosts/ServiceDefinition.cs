namespace Dr.Infrastructure.Hosts;

/// <summary>A long-running program on a host.</summary>
/// <param name="Name">Unique on the host; letters, digits, dots and dashes.</param>
/// <param name="Folder">Where its process file and log are kept, and where it runs.</param>
/// <param name="Arguments">The program and its arguments; no secret.</param>
public sealed record ServiceDefinition(string Name, string Folder, IReadOnlyList<string> Arguments)
{
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>The account that a systemd unit runs as; null for root.</summary>
    public string? User { get; init; }

    /// <summary>A systemd unit waits for the file systems of these directories, and does not start while one of them is missing.</summary>
    public IReadOnlyList<string> RequiredDirectories { get; init; } = [];

    public string LogFile => $"{Folder}/{Name}.log";

    /// <summary>Holds the process id and start time, so that a reused id is never mistaken for the service.</summary>
    internal string ProcessFile => $"{Folder}/{Name}.process";
}

public enum ServiceState
{
    Stopped,

    /// <summary>Also while it starts or stops.</summary>
    Running,

    /// <summary>It has exited, and the service manager will start it again.</summary>
    Restarting,
}
