using Dr.Distributions.Model;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.LiveCluster.Nodes;
using Dr.LiveCluster.Workloads;
using Dr.Modules.Checks;
using Dr.Modules.Topology;

namespace Dr.Distributions.Capture;

/// <summary>Reads what a rebuild needs from the first server that answers, and from every node. Writes nothing there.</summary>
/// <param name="login">Gives the host for the address or the name of a node.</param>
public sealed class DistributionReader(Distribution distribution, Func<string, IHost> login, TimeProvider clock)
{
    private const int MaxConnections = 16;

    // k3s has written db/etcd/name with every datastore. It recognises its own etcd by the WAL.
    private const string DatastoreScript = """
        if [ -d "$1/db/etcd/member/wal" ]; then echo etcd; elif [ -f "$1/db/state.db" ]; then echo sqlite; fi
        """;

    private static readonly string[] s_components = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];

    /// <param name="servers">One of them must run an API server.</param>
    /// <exception cref="DrException">None could be read; the message has the reason for each.</exception>
    public async Task<DistributionReading> ReadAsync(IReadOnlyList<IHost> servers, CancellationToken cancellationToken)
    {
        var failures = new List<(string Host, DrException Error)>();
        foreach (var server in servers)
        {
            try
            {
                return await ReadAsync(server, cancellationToken);
            }
            catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
            {
                failures.Add((server.Name, exception));
            }
        }

        throw new SourceUnavailableException(
            $"cannot read any {distribution.Name} server: {string.Join("; ", failures.Select(failure => $"{failure.Host}: {failure.Error.Message}"))}",
            failures[0].Error.Hint
        );
    }

    private async Task<DistributionReading> ReadAsync(IHost server, CancellationToken cancellationToken)
    {
        var settings = await new NodeReader(server, distribution).ReadSettingsAsync(
            distribution.ServerUnit,
            cancellationToken
        );
        var keys = await ServerKeys.ReadAsync(server, settings, cancellationToken);
        using var api = await keys.ConnectAsync(server.Name, settings.ApiPort, clock, cancellationToken);
        var drivers = await api.ListAsync(ApiTypes.CsiNodes, node => node, cancellationToken);
        var nodes = await api.ListAsync(
            ApiTypes.Nodes,
            node => ClusterNode.Of(node).WithoutTopology(drivers),
            cancellationToken
        );
        var pods = await api.ListPodsAsync(
            ApiCalls.KubeSystem,
            ("labelSelector", "tier=control-plane"),
            cancellationToken
        );
        var (files, unread) = await ReadNodesAsync(nodes, cancellationToken);
        if (!nodes.Any(node => node.IsControlPlane && files.ContainsKey(node.Name)))
        {
            throw new HostException(
                $"cannot read the node of any server: {unread.FirstOrDefault()?.Message ?? "none is registered"}",
                "let Dr log in to the servers at the addresses or names of `kubectl get nodes -o wide`"
            );
        }

        var cluster = new DistributionCluster(
            distribution.Name,
            api.Capabilities.Text,
            await FindDatastoreAsync(server, settings, nodes, cancellationToken),
            ServerTokenCheck.KeyOf(keys.Token),
            nodes,
            await Workload.ListReadyAsync(api, cancellationToken),
            [.. s_components.Intersect(pods.Select(pod => pod.Label("component") ?? ""))]
        )
        {
            IsProvisionedByRancher = settings.IsProvisionedByRancher,
            RegistrationAddresses =
            [
                .. files
                    .Values.Select(node =>
                        Uri.TryCreate(node.Value("server"), UriKind.Absolute, out var url) ? url.IdnHost : ""
                    )
                    .Except(["", .. nodes.SelectMany(node => new[] { node.Name, node.Address ?? "" })]),
            ],
        };
        return new(new(cluster, keys, files), server, settings, [.. unread, .. Limits(cluster)]);
    }

    private static async Task<Datastore> FindDatastoreAsync(
        IHost server,
        NodeSettings settings,
        IReadOnlyList<ClusterNode> nodes,
        CancellationToken cancellationToken
    )
    {
        var found = await server.RequireAsync(
            "find the datastore",
            HostCommand.Shell(DatastoreScript, settings.ServerFolder),
            cancellationToken
        );
        // An embedded etcd takes precedence over the other settings.
        return found.Trim() == "etcd" ? Datastore.Etcd
            : settings.Value("datastore-endpoint") is not null ? Datastore.External
            : nodes.Any(node => NodeRoles.Of(node).Contains(RoleNames.Etcd)) ? Datastore.Etcd
            : found.Trim() == "sqlite" ? Datastore.Sqlite
            : throw new HostException(
                $"{settings.ServerFolder}/db has neither etcd nor state.db",
                "check that this is a server of the cluster"
            );
    }

    private async Task<(Dictionary<string, NodeSettings> Files, List<Finding> Unread)> ReadNodesAsync(
        IReadOnlyList<ClusterNode> nodes,
        CancellationToken cancellationToken
    )
    {
        var results = new (string Name, NodeSettings? Files, Finding? Unread)[nodes.Count];
        await Parallel.ForAsync(
            0,
            nodes.Count,
            new ParallelOptions { MaxDegreeOfParallelism = MaxConnections, CancellationToken = cancellationToken },
            async (index, stop) => results[index] = await ReadNodeAsync(nodes[index], stop)
        );
        return (
            results
                .Where(result => result.Files is not null)
                .ToDictionary(result => result.Name, result => result.Files!),
            [.. results.Select(result => result.Unread).OfType<Finding>()]
        );
    }

    private async Task<(string, NodeSettings?, Finding?)> ReadNodeAsync(
        ClusterNode node,
        CancellationToken cancellationToken
    )
    {
        HostException? first = null;
        // why the name too: the user's SSH configuration and known hosts may have only that
        foreach (var host in new[] { node.Address, node.Name }.OfType<string>().Select(login))
        {
            try
            {
                var unit = distribution.UnitOf(NodeRoles.Of(node));
                return (node.Name, await new NodeReader(host, distribution).ReadAsync(unit, cancellationToken), null);
            }
            catch (HostException exception)
            {
                first ??= exception;
            }
        }

        var message = $"its own settings and node password are not captured: {first!.Message}";
        var hint = $"{first.Hint}; distribution.ssh in dr.yaml sets the login";
        return (node.Name, null, new Finding(Severity.Notice, Codes.Distribution.NodeUnread, node.Name, message, hint));
    }

    private static IEnumerable<Finding> Limits(DistributionCluster cluster) =>
        cluster.FindUnsupported() is { } limit
            ? [Finding.Of(Severity.Notice, Codes.Distribution.ManualStep, cluster.Name, limit)]
            : [];
}

/// <param name="Server">The one that the keys are from.</param>
/// <param name="Settings">Of that server.</param>
public sealed record DistributionReading(
    DistributionMaterial Material,
    IHost Server,
    NodeSettings Settings,
    IReadOnlyList<Finding> Findings
)
{
    /// <summary>Its own file, or the distribution's; null if Secrets are not encrypted.</summary>
    public BundleFile? Encryption =>
        Material
            .Nodes.Values.SelectMany(node => node.Files)
            .FirstOrDefault(file =>
                !NamedPaths.IsBelow(file.Path, $"{Settings.ServerFolder}/manifests")
                && KeyReading.Facts(file).Kind == KeyKind.EncryptionConfiguration
            )
        ?? Material.Keys.Encryption;

    public string Describe() =>
        $"{Material.Cluster.Name} {Material.Cluster.Version}, the files of {Material.Nodes.Count} of {HumanText.Count(Material.Cluster.Nodes.Count, "node")}, the token from {Server.Name}";
}
