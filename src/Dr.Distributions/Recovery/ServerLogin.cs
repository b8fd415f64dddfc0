using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Distributions.Recovery;

/// <summary>Logs in to a cluster with the administrator's certificate that a server has now.</summary>
internal static class ServerLogin
{
    /// <returns>The first server of the inventory whose API server answers, and a client for it.</returns>
    /// <exception cref="DrException">None answers.</exception>
    public static async Task<(HostEntry Server, ApiClient Api)> FindAsync(
        Inventory inventory,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var distribution = Distribution.Parse(inventory.RequiredDistribution.Name);
        var first = (DrException?)null;
        foreach (var server in inventory.Hosts.Where(host => host.Roles.Contains(RoleNames.Master)))
        {
            try
            {
                return (server, await ConnectAsync(distribution, server, clock, cancellationToken));
            }
            catch (DrException exception) when (exception is HostException or ClusterException)
            {
                first ??= new(exception.Code, $"{server.Name}: {exception.Message}", exception.Hint, exception);
            }
        }

        throw first!;
    }

    public static async Task<ApiClient> ConnectAsync(
        Distribution distribution,
        HostEntry server,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var host = HostSet.Reach(server.Name, server.Ssh, clock);
        var settings = await new NodeReader(host, distribution).ReadSettingsAsync(
            distribution.ServerUnit,
            cancellationToken
        );
        var keys = await ServerKeys.ReadAsync(host, settings, cancellationToken);
        return await keys.ConnectAsync(server.Address, settings.ApiPort, clock, cancellationToken);
    }
}
