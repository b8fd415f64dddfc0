using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>The cluster of an inventory.</summary>
internal sealed class TargetCluster(ObjectsInventory inventory, TimeProvider clock)
{
    private TypeMatch? _types;

    public ObjectsInventory Inventory => inventory;

    /// <exception cref="ClusterException">It cannot be reached.</exception>
    public Task<ApiClient> ConnectAsync(CancellationToken cancellationToken) =>
        ApiClient.ConnectAsync(
            new() { Kubeconfig = inventory.Kubeconfig, Context = inventory.Context },
            clock,
            cancellationToken
        );

    /// <summary>Discovered once for all steps, because a server before 1.26 takes a request for each API group.</summary>
    public async Task<TypeMatch> TypesAsync(ApiClient client, CancellationToken cancellationToken) =>
        _types ??= await DiscoverAsync(client, cancellationToken);

    /// <summary>Call after objects were written that may add types.</summary>
    public void ForgetTypes() => _types = null;

    public static async Task<TypeMatch> DiscoverAsync(ApiClient client, CancellationToken cancellationToken) =>
        new(await new Discovery(client, mayLack: true).ReadAsync(cancellationToken));

    public static string Words(ApiClient client) =>
        $"Kubernetes {client.Capabilities.Text} at {ClusterErrorMap.Name(client.Server)}";
}
