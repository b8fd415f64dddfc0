using Dr.Distributions.Capture;
using Dr.Distributions.Model;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.NodeAccess;
using Dr.LiveCluster.Nodes;
using Dr.Modules.Topology;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Capture;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Setup.Discovery;

/// <summary>Finds out through the API and SSH what a backup of a cluster needs. Changes nothing.</summary>
internal sealed class ClusterDiscovery(ApiClient api, SshAccess ssh, IRandomSource random)
{
    private const string EtcdUser = "dr-backup";
    private const int EtcdPort = 2379;
    private static readonly TimeSpan s_certificateLifetime = TimeSpan.FromDays(5 * 365);

    /// <exception cref="DrException">The API refuses, or no control plane answers over SSH.</exception>
    public async Task<DiscoveredCluster> RunAsync(CancellationToken cancellationToken)
    {
        var version = api.Capabilities.Text;
        var nodes = await api.ListAsync(ApiTypes.Nodes, node => node, cancellationToken);
        // A server that has only etcd comes last.
        var planes = nodes
            .Select(ClusterNode.Of)
            .Where(node => node.IsControlPlane)
            .OrderBy(node => !NodeRoles.Of(node).Contains(RoleNames.Master))
            .ToList();
        var rancher = Distribution.Of(version, nodes);
        if (
            planes.Count == 0
            || (rancher is null && await api.FindAsync(KubeadmCluster.ConfigMap, cancellationToken) is null)
        )
        {
            return new DiscoveredCluster("unknown", version, [])
            {
                NotDiscovered =
                [
                    "etcd and the key material: the cluster has no control plane of kubeadm, RKE2 or k3s. Only its objects are backed up, without Secrets, until you add `etcd` and `keys`.",
                ],
            };
        }

        var logins = await Task.WhenAll(
            planes.Select(node => LogInAsync([node.Address, node.Name], cancellationToken))
        );
        IReadOnlyList<IHost> hosts = [.. logins.Where(login => login.Error is null).Select(login => login.Host)];
        if (hosts.Count == 0)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"no control plane answers over SSH: {logins[0].Error!.Message}",
                $"{logins[0].Error!.Hint}; `--ssh-user` and `--sudo` choose the account"
            );
        }

        var found = new DiscoveredCluster(
            rancher?.Name ?? DiscoveredCluster.Kubeadm,
            version,
            [.. logins.OrderBy(login => login.Error is not null).Select(login => login.Host.Name)]
        )
        {
            NotDiscovered =
            [
                .. logins
                    .Where(login => login.Error is not null)
                    .Select(login => $"SSH to the control plane {login.Host.Name}: {login.Error!.Message}."),
            ],
        };
        return rancher is null
            ? await OfKubeadmAsync(found, hosts, planes, cancellationToken)
            : await OfRancherAsync(found, rancher, hosts, cancellationToken);
    }

    // why the name too: the user's SSH configuration and known hosts may have only that
    private async Task<(IHost Host, HostException? Error)> LogInAsync(
        IEnumerable<string?> addresses,
        CancellationToken cancellationToken
    )
    {
        (IHost, HostException?)? first = null;
        foreach (var address in addresses.OfType<string>())
        {
            var host = HostAt(address);
            try
            {
                await host.RequireAsync("log in", new HostCommand(["true"]), cancellationToken);
                return (host, null);
            }
            catch (HostException exception)
            {
                first ??= (host, exception);
            }
        }

        return first!.Value;
    }

    private async Task<DiscoveredCluster> OfKubeadmAsync(
        DiscoveredCluster found,
        IReadOnlyList<IHost> hosts,
        IReadOnlyList<ClusterNode> planes,
        CancellationToken cancellationToken
    )
    {
        var reading = await new KubeadmReader(api.Clock, random) { Login = HostAt }.ReadAsync(hosts, cancellationToken);
        var (cluster, files) = reading.Material;
        found = found with
        {
            KeyMaterial = files.Required,
            EncryptionConfiguration = files.NamedBy("encryption-provider-config"),
            NotDiscovered =
            [
                .. found.NotDiscovered,
                .. reading
                    .Findings.Where(finding => finding.Code is Codes.Kubeadm.ManualStep or Codes.Kubeadm.NodeUnread)
                    .Select(finding => $"{finding.Subject}: {finding.Message}; {finding.Hint}."),
            ],
        };
        if (cluster.DataDirectory is not null)
        {
            return found with
            {
                Etcd = "stacked",
                EtcdEndpoints = await FindStackedEndpointsAsync(cancellationToken) is [_, ..] advertised
                    ? advertised
                    : ClientUrls(planes),
                EtcdCredentials = files.EtcdCredentials(EtcdUser, s_certificateLifetime, api.Clock, random),
            };
        }

        var logins = await Task.WhenAll(
            cluster.EtcdEndpoints.Select(url => LogInAsync([new Uri(url).IdnHost], cancellationToken))
        );
        return found with
        {
            Etcd = "external",
            EtcdEndpoints = cluster.EtcdEndpoints,
            EtcdCredentials = reading.Material.Nodes.EtcdAuthorityKey is { } key
                ? new ClientCertificates(api.Clock, random).Issue(
                    files.File(files.NamedBy("etcd-cafile")!),
                    key,
                    $"CN={EtcdUser}",
                    s_certificateLifetime
                )
                : files.EtcdClient,
            HasEtcdLogin = logins.All(login => login.Error is null),
            NotDiscovered =
            [
                .. found.NotDiscovered,
                .. logins
                    .Where(login => login.Error is not null)
                    .Select(login =>
                        $"The account and settings of etcd on {login.Host.Name}: {login.Error!.Message}. Add `etcd.ssh`."
                    ),
                .. cluster.HasEtcdAuthorityKey || files.EtcdClient is null
                    ? []
                    : new[]
                    {
                        "A client certificate for etcd. Dr uses a copy of the API server's; renew the copy with it.",
                    },
            ],
        };
    }

    private IHost HostAt(string address) =>
        HostSet.Reach(ssh.Through(api.Options.Kubeconfig, api.Options.Context), api.Clock, address);

    private async Task<DiscoveredCluster> OfRancherAsync(
        DiscoveredCluster found,
        Distribution distribution,
        IReadOnlyList<IHost> hosts,
        CancellationToken cancellationToken
    )
    {
        var reading = await new DistributionReader(distribution, HostAt, api.Clock).ReadAsync(hosts, cancellationToken);
        var (cluster, keys, nodes) = reading.Material;
        found = found with
        {
            KeyMaterial =
            [
                .. keys
                    .Files.Concat(nodes.Values.SelectMany(node => node.Files))
                    .Select(file => file.Path)
                    .Except([UnitSettings.Path]),
            ],
            EncryptionConfiguration = reading.Encryption?.Path,
            IsProvisionedByRancher = cluster.IsProvisionedByRancher,
            NotDiscovered =
            [
                .. found.NotDiscovered,
                .. reading.Findings.Select(finding => $"{finding.Subject}: {finding.Message}; {finding.Hint}."),
            ],
        };
        return cluster.Datastore switch
        {
            Datastore.Sqlite => found with
            {
                Sqlite = new($"{reading.Settings.ServerFolder}/db/state.db", reading.Server.Name),
            },
            Datastore.Etcd => found with
            {
                Etcd = "stacked",
                EtcdEndpoints = ClientUrls([
                    .. cluster.Nodes.Where(node => NodeRoles.Of(node).Contains(RoleNames.Etcd)),
                ]),
                EtcdCredentials = await ServerKeys.IssueEtcdClientAsync(
                    reading.Server,
                    reading.Settings,
                    (authority, key) =>
                        new ClientCertificates(api.Clock, random).Issue(
                            authority,
                            key,
                            $"CN={EtcdUser}",
                            s_certificateLifetime
                        ),
                    cancellationToken
                ),
            },
            _ => found,
        };
    }

    private static List<string> ClientUrls(IReadOnlyList<ClusterNode> planes) =>
        [.. planes.Select(node => $"https://{new ControlPlaneEndpoint(node.Address ?? node.Name, EtcdPort)}")];

    private async Task<List<string>> FindStackedEndpointsAsync(CancellationToken cancellationToken)
    {
        var selector = ("labelSelector", "component=etcd,tier=control-plane");
        var pods = await api.ListPodsAsync(ApiCalls.KubeSystem, selector, cancellationToken);
        return
        [
            .. pods.Select(pod => pod.Annotation("kubeadm.kubernetes.io/etcd.advertise-client-urls")?.Split(',')[0])
                .OfType<string>(),
        ];
    }
}
