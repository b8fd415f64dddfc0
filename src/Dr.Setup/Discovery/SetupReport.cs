using Dr.Modules.Sources;
using Dr.Setup.Keys;

namespace Dr.Setup.Discovery;

/// <summary>The result of <c>init --discover</c>. It holds no secret.</summary>
/// <param name="Created">Objects in the cluster.</param>
/// <param name="MoveToSafe">The file with the identity that must leave this machine.</param>
/// <param name="CopyToSafe">Other files that a restore needs.</param>
public sealed record SetupReport(
    string File,
    ClusterName Cluster,
    DiscoveredCluster Discovered,
    IReadOnlyList<string> Created,
    string MoveToSafe,
    IReadOnlyList<string> CopyToSafe
)
{
    /// <summary>The rescue kit, which has all of these files.</summary>
    public required string Kit { get; init; }

    public required KitTrial Trial { get; init; }

    /// <summary>False if a login that was written does not work, so that a backup would lack its source.</summary>
    public bool Works { get; init; }

    public IReadOnlyList<RequiredProgram> Programs { get; init; } = [];

    /// <summary>The databases on volumes and how they will be copied, one line each.</summary>
    public IReadOnlyList<string> Databases { get; init; } = [];
}
