using Dr.Modules.Topology;

namespace Dr.Sources.Etcd.Planning;

/// <summary>The settings that all restored members share.</summary>
/// <param name="Token">New, so that no surviving member of the old cluster can join.</param>
/// <param name="InitialCluster">Byte-identical for all: member and cluster ids are computed from it.</param>
/// <param name="BumpRevision">0 if the tools cannot bump.</param>
/// <param name="QuotaBytes">At least max(source quota, 1.5 × database).</param>
/// <param name="Source">What the source recorded.</param>
/// <param name="Tools">By host: which programs restore and serve.</param>
public sealed record EtcdRestorePlan(
    string Token,
    string InitialCluster,
    long BumpRevision,
    long QuotaBytes,
    EtcdSourceFacts Source,
    IReadOnlyDictionary<string, EtcdToolFacts> Tools
)
{
    /// <summary>Whether the members serve the v2 store, see <see cref="V2Rule"/>.</summary>
    public bool ServesV2 { get; init; }

    /// <summary>The total upload rate from this machine to all hosts, measured while planning; null if unknown.</summary>
    public double? SendBytesPerSecond { get; init; }
}
