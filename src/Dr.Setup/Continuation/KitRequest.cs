using Dr.Application.Configuration;
using Dr.Recovery;
using Dr.Setup.Discovery;
using Dr.Setup.Keys;

namespace Dr.Setup.Continuation;

/// <summary>What the user has asked of <c>init --kit</c>, or of a repeated <c>init --discover</c>.</summary>
/// <param name="File">The dr.yaml to write. If it exists, it is changed, and that of the kit is not used.</param>
/// <param name="Kubeconfig">Of an administrator; null to leave the addresses and logins of the cluster as they are.</param>
/// <param name="Cluster">The one of that kubeconfig; may be null if there is only one.</param>
/// <param name="Store">Null unless it has moved.</param>
/// <param name="Ssh">Null unless the login has changed.</param>
public sealed record KitRequest(
    string File,
    string? Kubeconfig,
    string? Cluster,
    StoreChoice? Store,
    SshAccess? Ssh,
    bool ForService
);

/// <summary>The result of <c>init --kit</c>. It holds no secret.</summary>
/// <param name="Kit">The new one.</param>
/// <param name="Problems">What keeps a backup from working, one sentence each.</param>
/// <param name="Notes">What else the user should know or add.</param>
public sealed record KitReport(
    string File,
    string Kit,
    KitTrial Trial,
    IReadOnlyList<string> Problems,
    IReadOnlyList<string> Notes
)
{
    public DiscoveredCluster? Discovered { get; init; }

    public bool IsServiceStarted { get; init; }

    /// <summary>The applications whose data is only in the backups of a replaced cluster.</summary>
    public IReadOnlyList<DataToRestore> NotRestored { get; init; } = [];
}
