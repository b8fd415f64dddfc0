using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.NodeAccess;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Kubeadm.Model;

/// <summary>Logs in to a kubeadm cluster as its administrator.</summary>
internal static class AdministratorLogin
{
    // The scheduler's kubeconfig names the local API server, and the administrator's names the load balancer.
    private const string Script = "cat /etc/kubernetes/admin.conf";
    private const string PortScript = """sed -n 's#^ *server: .*:\([0-9]*\)$#\1#p' /etc/kubernetes/scheduler.conf""";

    /// <summary>Connects to one API server directly, so that the control-plane endpoint need not work from this machine.</summary>
    public static Task<ApiClient> ConnectAsync(
        ControlPlaneEndpoint server,
        ClientCredentials credentials,
        TimeProvider clock,
        CancellationToken cancellationToken
    ) => ApiClient.ConnectAsync(new() { Direct = (server.Url, credentials) }, clock, cancellationToken);

    /// <summary>Without the cluster's authority: uses the credentials on the first control plane that answers.</summary>
    public static async Task<ApiClient> ConnectAsync(
        Inventory inventory,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        DrException? first = null;
        foreach (var entry in inventory.Hosts.Where(host => host.Roles.Contains(RoleNames.Master)))
        {
            try
            {
                return await ConnectAsync(entry, clock, cancellationToken);
            }
            catch (DrException exception) when (exception is HostException or ClusterException)
            {
                first ??= exception;
            }
        }

        throw first
            ?? new DrException(
                ErrorCode.Usage,
                "cannot reach the API server: the inventory has no control plane",
                "add one under hosts"
            );
    }

    private static async Task<ApiClient> ConnectAsync(
        HostEntry entry,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var host = HostSet.Reach(entry.Name, entry.Ssh, clock);
        var file = YamlJson.ReadObject(
            await host.RequireAsync("read admin.conf", HostCommand.Shell(Script), cancellationToken),
            $"admin.conf on {entry.Name}"
        );
        var port = await host.RequireAsync("read scheduler.conf", HostCommand.Shell(PortScript), cancellationToken);
        var cluster = file.ListAt("clusters").FirstOrDefault().At("cluster");
        var user = file.ListAt("users").FirstOrDefault().At("user");
        var credentials = new ClientCredentials(
            Pem(cluster, "certificate-authority-data"),
            Pem(user, "client-certificate-data"),
            Pem(user, "client-key-data")
        );
        var server = new ControlPlaneEndpoint(
            entry.Address,
            int.TryParse(port, CultureInfo.InvariantCulture, out var number) ? number : 443
        );
        return await ConnectAsync(server, credentials, clock, cancellationToken);

        string Pem(JsonNode? section, string key) =>
            section.TextAt(key) is { } data && System.Buffers.Text.Base64.IsValid(data)
                ? Encoding.ASCII.GetString(Convert.FromBase64String(data))
                : throw new HostException(
                    $"cannot use /etc/kubernetes/admin.conf on {entry.Name}: it has no valid {key}",
                    "set volumes.kubeconfig in the inventory to an administrator's kubeconfig"
                );
    }
}
