using System.Net;

namespace Dr.Infrastructure.Hosts;

/// <summary>A host's resources at one moment.</summary>
/// <param name="Cores">Usable cores.</param>
/// <param name="MemoryBytes">Physical memory.</param>
/// <param name="FreeBytes">On the file system of the folder that was asked for.</param>
/// <param name="FileSystem">Names that file system on its machine.</param>
/// <param name="Listening">TCP ports that something listens on, with the address; any address: <c>*</c>.</param>
public sealed record HostFacts(
    int Cores,
    long MemoryBytes,
    long FreeBytes,
    string FileSystem,
    IReadOnlySet<(string Address, int Port)> Listening
)
{
    /// <summary>On the same file system; null if it has no inode count, like btrfs.</summary>
    public long? FreeInodes { get; init; }

    /// <summary>The nearest existing ancestor of the requested folder.</summary>
    public string Existing { get; init; } = "/";

    public string? Kernel { get; init; }

    public string? OperatingSystem { get; init; }

    public int? SystemdVersion { get; init; }

    /// <summary>The output of <c>docker info</c>; empty if Docker does not respond, null if it is not installed.</summary>
    public string? DockerInfo { get; init; }

    /// <summary>Folders of earlier etcd data in the places where distributions and Rancher keep them.</summary>
    public IReadOnlyList<string> EtcdData { get; init; } = [];

    /// <summary>The addresses of all its interfaces; empty if unknown.</summary>
    public IReadOnlyList<IPAddress> Addresses { get; init; } = [];

    /// <summary>Programs by the TCP or UDP port that they hold; empty if unknown.</summary>
    public IReadOnlyDictionary<(bool IsTcp, int Port), string> Holders { get; init; } =
        new Dictionary<(bool, int), string>();

    /// <summary>Whether an existing listener conflicts with this address and port. <c>0.0.0.0</c> means all addresses.</summary>
    public bool Listens(string address, int port) =>
        Listening.Any(listener =>
            listener.Port == port && (listener.Address == address || listener.Address == "*" || address == "0.0.0.0")
        );
}

/// <summary>What is free for a folder, and on which file system.</summary>
public sealed record HostFreeSpace(long FreeBytes, string FileSystem);
