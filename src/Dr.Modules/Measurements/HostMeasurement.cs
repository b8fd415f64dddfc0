namespace Dr.Modules.Measurements;

/// <summary>The measurements of one host. A value is null if it could not be measured or does not apply.</summary>
public sealed record HostMeasurement(string Host, IReadOnlyList<string> Roles)
{
    public string? Zone { get; init; }

    /// <summary>Which disk was measured.</summary>
    public string? DataPath { get; init; }

    public int? Cores { get; init; }

    public long? MemoryBytes { get; init; }

    public long? FreeBytes { get; init; }

    public long? FreeInodes { get; init; }

    /// <summary>The 99th percentile of fdatasync for etcd-sized writes, in milliseconds.</summary>
    public double? SyncP99 { get; init; }

    /// <summary>The number of writes measured.</summary>
    public int? Syncs { get; init; }

    public double? SequentialWrite { get; init; }

    /// <summary>How many milliseconds its clock is ahead of this machine's.</summary>
    public double? ClockOffset { get; init; }

    /// <summary>The uncertainty of the offset: half of a round trip.</summary>
    public double? ClockUncertainty { get; init; }

    public string? Kernel { get; init; }

    public string? OperatingSystem { get; init; }

    public int? SystemdVersion { get; init; }

    /// <summary>Null if Docker is not installed.</summary>
    public DockerFacts? Docker { get; init; }

    /// <summary>Only for hosts with a member.</summary>
    public string? EtcdVersion { get; init; }

    /// <summary>Only for masters.</summary>
    public string? ApiServerVersion { get; init; }

    /// <summary>Only for masters and workers.</summary>
    public string? KubeletVersion { get; init; }

    /// <summary>Folders with data of an earlier etcd that nothing in the inventory names.</summary>
    public IReadOnlyList<string> OldData { get; init; } = [];

    public IReadOnlyList<CertificateFacts> Certificates { get; init; } = [];
}

/// <summary>A certificate that a service of a host will use.</summary>
/// <param name="Path">On the host.</param>
/// <param name="Problem">Why it is unusable (missing, unreadable); null if it was read.</param>
public sealed record CertificateFacts(string Path, string? Problem = null)
{
    public DateTimeOffset? ValidFrom { get; init; }

    public DateTimeOffset? ValidUntil { get; init; }

    /// <summary>Addresses at which it will be served but that it does not cover.</summary>
    public IReadOnlyList<string> MissingNames { get; init; } = [];

    /// <summary>Whether one of these is the address that etcd peers connect to.</summary>
    public bool IsRefusedByPeers { get; init; }
}
