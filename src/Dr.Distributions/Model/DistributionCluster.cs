using System.Text.Json;
using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Json;
using Dr.LiveCluster.Nodes;
using Dr.Modules.Restores;

namespace Dr.Distributions.Model;

/// <summary>The artifact <c>distribution/cluster.json</c>: what a rebuild must know of the cluster. It holds no key.</summary>
/// <param name="Version">As the API server reports it, such as <c>v1.33.1+rke2r1</c>.</param>
/// <param name="BootstrapKey">The key of the datastore that the captured token decrypts.</param>
/// <param name="Components">The static pods of a server with the role <c>master</c>. k3s has none.</param>
public sealed record DistributionCluster(
    string Name,
    string Version,
    Datastore Datastore,
    string BootstrapKey,
    IReadOnlyList<ClusterNode> Nodes,
    IReadOnlyList<string> ReadyWorkloads,
    IReadOnlyList<string> Components
)
{
    public static readonly ArtifactName Artifact = ArtifactName.Parse("distribution/cluster.json");

    public bool IsProvisionedByRancher { get; init; }

    /// <summary>The hosts in the nodes' <c>server</c> that are not nodes, such as a load balancer.</summary>
    public IReadOnlyList<string> RegistrationAddresses { get; init; } = [];

    [JsonIgnore]
    public Distribution Distribution => Distribution.Parse(Name);

    /// <exception cref="IntegrityException">It is damaged.</exception>
    public static async Task<DistributionCluster> OpenAsync(
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        using var plain = new MemoryStream();
        await source.CopyAsync(Artifact, plain, cancellationToken);
        return JsonSerializer.Deserialize<DistributionCluster>(plain.ToArray(), DrJson.Options)!;
    }

    public ClusterNode? Node(string name) => Nodes.FirstOrDefault(node => node.Name == name);

    /// <summary>Why Dr does not rebuild this kind of cluster; null if it does.</summary>
    public DrException? FindUnsupported() =>
        IsProvisionedByRancher
            ? new(
                ErrorCode.Usage,
                $"Dr does not rebuild this {Name} cluster: Rancher provisioned it, and must perform its restore from the point's snapshot",
                $"protect Rancher's own cluster too, and follow {Distribution.Page}#a-cluster-that-rancher-provisioned"
            )
        : Datastore == Datastore.External
            ? new(
                ErrorCode.Usage,
                $"Dr does not rebuild this {Name} cluster: it has an external datastore",
                $"back that up too, and follow {Distribution.Page}#an-external-datastore"
            )
        : null;
}

public enum Datastore
{
    Etcd,
    Sqlite,

    /// <summary>Set with <c>datastore-endpoint</c>.</summary>
    External,
}
