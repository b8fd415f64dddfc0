using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Nodes;
using Dr.LiveCluster.Workloads;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Finds what still names an address at which the API servers or etcd no longer are.</summary>
internal static class OldAddresses
{
    private const int MaxNames = 20;

    /// <summary>Host names and IP addresses, without ports.</summary>
    public static IReadOnlyList<string> Of(KubeadmSession session)
    {
        var cluster = session.Material.Cluster;
        var current = session
            .Inventory.Hosts.Where(KubeadmSteps.IsControlPlane)
            .Select(host => host.Address)
            .Append(session.Endpoint.Host);
        var planes = cluster
            .Nodes.Where(node => node.IsControlPlane)
            .Select(node => node.Address)
            .Append(ControlPlaneEndpoint.Parse(cluster.Endpoint).Host);
        var members = cluster
            .EtcdEndpoints.Except(session.Configuration.EtcdEndpoints)
            .Select(text => Uri.TryCreate(text, UriKind.Absolute, out var url) ? url.IdnHost : null);
        return [.. planes.Concat(members).OfType<string>().Except(current)];
    }

    /// <summary>A notice for each old address that a ConfigMap, a workload or a restored file of a static pod contains.</summary>
    public static async Task<IReadOnlyList<Finding>> FindAsync(
        KubeadmSession session,
        ApiClient api,
        CancellationToken cancellationToken
    )
    {
        var old = Of(session);
        if (old.Count == 0)
        {
            return [];
        }

        var uses = FilesOf(session).SelectMany(file => Uses(file.Name, file.Text)).ToList();
        foreach (var type in Workload.Types.Append(ApiTypes.ConfigMaps))
        {
            uses.AddRange(
                (await api.ListAsync(type, content => UsesIn(type, content), cancellationToken)).SelectMany(found =>
                    found
                )
            );
        }

        return
        [
            .. uses.GroupBy(use => use.Address, use => use.Name)
                .Select(names => new Finding(
                    Severity.Notice,
                    Codes.Kubeadm.OldAddress,
                    names.Key,
                    $"the old address {names.Key} is still in {string.Join(", ", names.Take(MaxNames))}"
                        + (names.Count() > MaxNames ? $" and {names.Count() - MaxNames} more" : ""),
                    $"change it where it must lead to the new cluster, whose endpoint is {session.Endpoint}"
                )),
        ];

        List<(string Address, string Name)> Uses(string name, string text) =>
            [.. old.Where(address => AddressText.Contains(text, address)).Select(address => (address, name))];

        // kubeadm's own configuration keeps the old addresses as names of the certificate.
        List<(string Address, string Name)> UsesIn(ResourceType type, JsonObject content) =>
            ObjectName.Of(type, content) is var name && name != KubeadmCluster.ConfigMap
                ? Uses(
                    $"{type.Kind}/{name.Namespace}/{name.Name}",
                    string.Join(
                        '\n',
                        (content.ObjectAt("data") ?? content.ObjectAt("spec") ?? []).Select(member => $"{member.Value}")
                    )
                )
                : [];
    }

    private static IEnumerable<(string Name, string Text)> FilesOf(KubeadmSession session) =>
        from host in KubeadmSteps.NodesOf(session.Inventory)
        let node = session.Configuration.NodeOf(host)
        from file in node.Files.Where(file => !StaticPod.IsWithin(file.Path, StaticPod.Folder)).Concat(node.StaticPods)
        select ($"the captured {file.Path} for {host.Name}", KeyReading.Text(file));
}
