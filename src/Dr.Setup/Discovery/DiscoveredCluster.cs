using Dr.Infrastructure.KeyMaterial;

namespace Dr.Setup.Discovery;

/// <summary>What <c>init --discover</c> found out about a cluster.</summary>
/// <param name="Distribution"><c>kubeadm</c>, <c>rke2</c>, <c>k3s</c> or <c>unknown</c>.</param>
/// <param name="ControlPlanes">Their addresses for SSH.</param>
public sealed record DiscoveredCluster(
    string Distribution,
    string KubernetesVersion,
    IReadOnlyList<string> ControlPlanes
)
{
    public const string Kubeadm = "kubeadm";

    /// <summary><c>stacked</c> or <c>external</c>; null if no etcd was found.</summary>
    public string? Etcd { get; init; }

    public IReadOnlyList<string> EtcdEndpoints { get; init; } = [];

    /// <summary>Null unless k3s keeps its keys in SQLite.</summary>
    public SqliteDatastore? Sqlite { get; init; }

    public bool IsProvisionedByRancher { get; init; }

    /// <summary>Paths on the control planes.</summary>
    public IReadOnlyList<string> KeyMaterial { get; init; } = [];

    /// <summary>The path of the EncryptionConfiguration; null if Secrets are not encrypted at rest, or that is not known.</summary>
    public string? EncryptionConfiguration { get; init; }

    /// <summary>What the user has to add, one sentence each.</summary>
    public IReadOnlyList<string> NotDiscovered { get; init; } = [];

    /// <summary>Whether Dr can log in to the machines of an external etcd.</summary>
    internal bool HasEtcdLogin { get; init; }

    internal ClientCredentials? EtcdCredentials { get; init; }
}

public sealed record SqliteDatastore(string Path, string Server);
