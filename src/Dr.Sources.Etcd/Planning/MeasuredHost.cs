namespace Dr.Sources.Etcd.Planning;

/// <summary>One host as measured. Unmeasured values are null.</summary>
/// <param name="CanBump">Whether its tools can raise revisions.</param>
/// <param name="FreeBytes">Free space for the member's data.</param>
/// <param name="SyncP99">The 99th percentile of fdatasync, in milliseconds.</param>
public sealed record MeasuredHost(
    string Host,
    string? EtcdVersion,
    bool? CanBump,
    int? Cores,
    long? MemoryBytes,
    long? FreeBytes,
    double? SyncP99
);
