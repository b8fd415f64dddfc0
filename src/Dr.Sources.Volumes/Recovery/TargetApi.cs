using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Connects to the cluster that gets the volumes: through the inventory's kubeconfig, or as its distribution logs in.</summary>
internal sealed class TargetApi(Inventory inventory, RestoreSetup setup)
{
    private readonly VolumesInventory _volumes = inventory.RequiredVolumes;

    public bool IsKnown => _volumes.Kubeconfig is not null || setup.FindLogin(inventory) is not null;

    /// <exception cref="DrException">The inventory does not say how, or no API server answers.</exception>
    public Task<ApiClient> ConnectAsync(CancellationToken cancellationToken) =>
        _volumes.Kubeconfig is { } kubeconfig
            ? ApiClient.ConnectAsync(
                new() { Kubeconfig = kubeconfig, Context = _volumes.Context },
                setup.Clock,
                cancellationToken
            )
            : setup.FindLogin(inventory)?.Invoke(cancellationToken)
                ?? throw new DrException(
                    ErrorCode.Usage,
                    "cannot restore volumes into a running cluster: the inventory does not say how to reach its API server",
                    "set volumes.kubeconfig in the inventory to an administrator's kubeconfig"
                );

    /// <inheritdoc cref="ConnectAsync(CancellationToken)"/>
    public async Task<ClusterStorage> ReadClusterAsync(CancellationToken cancellationToken)
    {
        using var client = await ConnectAsync(cancellationToken);
        return await ClusterStorage.ReadAsync(client, needsNodes: true, cancellationToken);
    }
}
