using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Connects to the cluster that gets the volumes: through the inventory's kubeconfig, or as the administrator of a kubeadm control plane.</summary>
internal sealed class TargetApi(Inventory inventory, HostSet hosts, TimeProvider clock)
{
    // The scheduler's kubeconfig names the local API server, and the administrator's names the load balancer.
    private const string Script = "cat /etc/kubernetes/admin.conf";
    private const string PortScript = """sed -n 's#^ *server: .*:\([0-9]*\)$#\1#p' /etc/kubernetes/scheduler.conf""";

    public bool IsKnown =>
        inventory.RequiredVolumes.Kubeconfig is not null || inventory.HasSection(RestoreParts.Kubeadm);

    /// <exception cref="DrException">The inventory does not say how, or no API server answers.</exception>
    public async Task<ApiClient> ConnectAsync(CancellationToken cancellationToken)
    {
        if (inventory.RequiredVolumes.Kubeconfig is { } kubeconfig)
        {
            return await ApiClient.ConnectAsync(
                new ClusterConnectionOptions { Kubeconfig = kubeconfig, Context = inventory.RequiredVolumes.Context },
                clock,
                cancellationToken
            );
        }

        DrException? first = null;
        foreach (var entry in inventory.Hosts.Where(host => IsKnown && host.Roles.Contains(RoleNames.Master)))
        {
            try
            {
                return await ConnectAsync(entry, cancellationToken);
            }
            catch (DrException exception) when (exception is HostException or ClusterException)
            {
                first ??= exception;
            }
        }

        throw first
            ?? new DrException(
                ErrorCode.Usage,
                "cannot restore volumes into a running cluster: the inventory does not say how to reach its API server",
                "set volumes.kubeconfig in the inventory to an administrator's kubeconfig"
            );
    }

    /// <inheritdoc cref="ConnectAsync(CancellationToken)"/>
    public async Task<ClusterStorage> ReadClusterAsync(CancellationToken cancellationToken)
    {
        using var client = await ConnectAsync(cancellationToken);
        return await ClusterStorage.ReadAsync(client, needsNodes: true, cancellationToken);
    }

    private async Task<ApiClient> ConnectAsync(HostEntry entry, CancellationToken cancellationToken)
    {
        var host = hosts[entry.Name];
        var file = YamlJson.ReadObject(
            await host.RequireAsync("read admin.conf", HostCommand.Shell(Script), cancellationToken),
            $"admin.conf on {entry.Name}"
        );
        var port = await host.RequireAsync("read scheduler.conf", HostCommand.Shell(PortScript), cancellationToken);
        var (cluster, user) = (
            file.ListAt("clusters").FirstOrDefault().At("cluster"),
            file.ListAt("users").FirstOrDefault().At("user")
        );
        var credentials = new ClientCredentials(
            Pem(cluster, "certificate-authority-data"),
            Pem(user, "client-certificate-data"),
            Pem(user, "client-key-data")
        );
        var server = new UriBuilder(
            Uri.UriSchemeHttps,
            entry.Address,
            int.TryParse(port, CultureInfo.InvariantCulture, out var number) ? number : 443
        ).Uri;
        return await ApiClient.ConnectAsync(
            new ClusterConnectionOptions { Direct = (server, credentials) },
            clock,
            cancellationToken
        );

        string Pem(JsonNode? section, string key) =>
            section.TextAt(key) is { } data && System.Buffers.Text.Base64.IsValid(data)
                ? Encoding.ASCII.GetString(Convert.FromBase64String(data))
                : throw new HostException(
                    $"cannot use /etc/kubernetes/admin.conf on {entry.Name}: it has no valid {key}",
                    "set volumes.kubeconfig in the inventory to an administrator's kubeconfig"
                );
    }
}
