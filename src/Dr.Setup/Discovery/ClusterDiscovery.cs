using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Nodes;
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
        var planes = (await api.ListAsync(ApiTypes.Nodes, ClusterNode.Of, cancellationToken))
            .Where(node => node.IsControlPlane)
            .ToList();
        var rancher = Array.Find(["rke2", "k3s"], name => version.Contains($"+{name}", StringComparison.Ordinal));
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
            rancher ?? DiscoveredCluster.Kubeadm,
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
            : await OfRancherAsync(found, hosts[0], planes, cancellationToken);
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

    private IHost HostAt(string address) => HostSet.Reach(ssh, api.Clock, address);

    private async Task<DiscoveredCluster> OfRancherAsync(
        DiscoveredCluster found,
        IHost host,
        IReadOnlyList<ClusterNode> planes,
        CancellationToken cancellationToken
    )
    {
        var server = $"/var/lib/rancher/{found.Distribution}/server";
        var (token, authority) = ($"{server}/token", $"{server}/tls/etcd/server-ca");
        var configuration = $"/etc/rancher/{found.Distribution}/config.yaml";
        var files = (
            await RemoteFiles.ReadAsync(
                host,
                [
                    token,
                    configuration,
                    $"{configuration}.d",
                    $"{authority}.crt",
                    $"{authority}.key",
                    $"{server}/db/etcd/name",
                ],
                cancellationToken
            )
        ).ToDictionary(file => file.Path);
        var hasEtcd =
            files.ContainsKey($"{server}/db/etcd/name")
            && files.ContainsKey($"{authority}.crt")
            && files.ContainsKey($"{authority}.key");
        return found with
        {
            Etcd = hasEtcd ? "stacked" : null,
            EtcdEndpoints = hasEtcd ? ClientUrls(planes) : [],
            EtcdCredentials = hasEtcd
                ? new ClientCertificates(api.Clock, random).Issue(
                    files[$"{authority}.crt"],
                    files[$"{authority}.key"],
                    $"CN={EtcdUser}",
                    s_certificateLifetime
                )
                : null,
            KeyMaterial =
            [
                .. new[] { token, configuration, $"{configuration}.d" }.Where(path =>
                    files.Keys.Any(file => StaticPod.IsWithin(file, path))
                ),
            ],
            NotDiscovered =
            [
                .. found.NotDiscovered,
                .. files.ContainsKey(token)
                    ? []
                    : new[]
                    {
                        $"The server token: {token} cannot be read on {host.Name}. Add it under `keys`; the snapshot cannot be restored without it.",
                    },
                .. hasEtcd
                    ? []
                    : new[]
                    {
                        $"The datastore: {host.Name} has no embedded etcd below {server}. Add `etcd` or `mysql`; Dr does not back up SQLite.",
                    },
            ],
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
