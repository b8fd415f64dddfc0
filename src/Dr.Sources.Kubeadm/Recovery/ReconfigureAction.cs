using System.Text;
using System.Text.RegularExpressions;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.KubernetesApi.Yaml;
using Dr.Infrastructure.Yaml;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Updates the ConfigMaps from which kube-proxy, <c>kubeadm join</c> and <c>kubeadm upgrade</c> read the endpoint and the data directory.</summary>
internal sealed partial class ReconfigureAction(KubeadmSession session) : IStepAction
{
    private static readonly ObjectName s_clusterInfo = new(ApiTypes.ConfigMaps, "kube-public", "cluster-info");
    private static readonly ObjectName s_proxy = new(ApiTypes.ConfigMaps, ApiCalls.KubeSystem, "kube-proxy");

    public string Name => KubeadmSteps.Reconfigure;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var changesEndpoint = session.Configuration.ChangesEndpoint;
        if (context.Plan.Origin.Replaced is not null)
        {
            return StepOutcome.Of("both are unchanged", [.. NewAddresses(context.Plan)]);
        }

        using var api = await session.ConnectAsync(context, cancellationToken);
        var cluster = session.Material.Cluster;
        var isExternal = session.Settings.ExternalEtcd;
        var etcd = isExternal ? string.Join(',', session.Configuration.EtcdEndpoints) : session.Settings.DataDirectory;
        if (changesEndpoint || etcd != (cluster.DataDirectory ?? string.Join(',', cluster.EtcdEndpoints)))
        {
            await RewriteAsync(api, KubeadmCluster.ConfigMap, "ClusterConfiguration", Moved, cancellationToken);
        }

        if (changesEndpoint)
        {
            await RewriteAsync(api, s_clusterInfo, "kubeconfig", WithEndpoint, cancellationToken);
            await RewriteAsync(api, s_proxy, "kubeconfig.conf", WithEndpoint, cancellationToken);
        }

        // why: kube-proxy reads its kubeconfig once. One that kept running also routes by the lost state until it retries its watches
        if (changesEndpoint || context.Facts<JoinedHosts>(KubeadmSteps.Preflight).Hosts.Count > 0)
        {
            foreach (
                var pod in await api.ListPodsAsync(
                    ApiCalls.KubeSystem,
                    ("labelSelector", "k8s-app=kube-proxy"),
                    cancellationToken
                )
            )
            {
                await api.DeleteAsync(ObjectName.Of(ApiTypes.Pods, pod!.AsObject()), cancellationToken);
            }
        }

        return StepOutcome.Of(
            $"{session.Endpoint}, {etcd}",
            [.. NewAddresses(context.Plan), .. await OldAddresses.FindAsync(session, api, cancellationToken)]
        );
    }

    private IEnumerable<Finding> NewAddresses(RestorePlan plan)
    {
        var planes = KubeadmSteps.NodesOf(plan).Where(KubeadmSteps.IsControlPlane).Select(host => host.Address);
        var added = planes
            .Except(session.Material.Cluster.Nodes.Where(node => node.IsControlPlane).Select(node => node.Address))
            .ToList();
        if (added.Count > 0 && !plan.Kind.IsIsolated)
        {
            yield return new Finding(
                Severity.Notice,
                Codes.Kubeadm.NewAddresses,
                "dr.yaml",
                $"the cluster has control planes at new addresses: {string.Join(", ", added)}",
                "to protect it again, run `dr-service init --kit FILE --kubeconfig FILE`, with --service for the packaged service"
            );
        }
    }

    private string Moved(string configuration) =>
        Encoding.UTF8.GetString(
            ObjectYaml.ToUtf8(
                session.Configuration.Moved(YamlJson.ReadObject(configuration, $"{KubeadmCluster.ConfigMap}"))
            )
        );

    private string WithEndpoint(string kubeconfig) =>
        Server().Replace(kubeconfig, $"server: https://{session.Endpoint}");

    // A cluster whose network plugin replaces kube-proxy has no ConfigMap for it.
    private static async Task RewriteAsync(
        ApiClient api,
        ObjectName map,
        string key,
        Func<string, string> rewrite,
        CancellationToken cancellationToken
    )
    {
        if ((await api.FindAsync(map, cancellationToken)).TextAt("data", key) is { } text)
        {
            await api.PatchAsync(
                map,
                new { Data = new Dictionary<string, string> { [key] = rewrite(text) } },
                cancellationToken
            );
        }
    }

    [GeneratedRegex(@"\bserver: *\S+")]
    private static partial Regex Server();
}
