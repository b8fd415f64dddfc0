using System.Net;
using Dr.Infrastructure.KeyMaterial;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.MySql.Format;

namespace Dr.Application.Recovery;

/// <summary>The known addresses of a captured cluster. Pure.</summary>
/// <param name="Members">The client endpoints of etcd.</param>
/// <param name="Others">API servers, Rancher and its database, kubelets, and ssh of the machines whose keys were read.</param>
public sealed record SourcePlaces(IReadOnlyList<SourcePlace> Members, IReadOnlyList<SourcePlace> Others)
{
    private const int Ssh = 22;
    private const int ApiServer = 6443;
    private const int Kubelet = 10250;

    /// <param name="named">Additional client URLs of members, from the inventory.</param>
    public static SourcePlaces Of(Manifest manifest, IEnumerable<Uri> named)
    {
        var members = manifest.Sources.ContainsKey(RestoreParts.Etcd) ? EtcdSourceFacts.Of(manifest).Members : [];
        var database = MySqlFacts.Of(manifest);
        var objects = ObjectsFacts.Of(manifest);
        return Of(
            members.SelectMany(member => member.ClientUrls).Concat(named),
            KeyFacts.Of(manifest),
            [
                database?.Endpoint,
                database?.RancherEndpoint,
                objects?.Endpoint,
                .. (objects?.Nodes ?? []).Select(node => $"{node}:{Kubelet}"),
            ]
        );
    }

    /// <param name="members">Client URLs.</param>
    /// <param name="keys">Gives the machines whose keys were read, if known.</param>
    /// <param name="servers">Endpoints of Rancher and its database, an API server and kubelets. Null entries are ignored.</param>
    public static SourcePlaces Of(IEnumerable<Uri> members, KeyFacts? keys, params IReadOnlyList<string?> servers)
    {
        var clients = members.Select(SourcePlace.Of).Distinct().ToList();
        var read = (keys?.Bundles ?? []).Select(bundle => bundle.Address).OfType<string>().ToList();
        // Any machine may be a control plane, and different kubeconfigs name different ones.
        var masters = clients.Select(client => client.Host).Concat(read).Where(host => !IsLoopback(host));
        var others = masters
            .Select(host => new SourcePlace(host, ApiServer))
            .Concat(read.Select(host => new SourcePlace(host, Ssh)))
            .Concat(servers.OfType<string>().Select(SourcePlace.Parse));
        return new SourcePlaces(clients, [.. others.Distinct()]);
    }

    /// <summary>Those of <see cref="Others"/> that no machine of a rehearsal may reach.</summary>
    public IReadOnlyList<SourcePlace> OthersFor(Inventory rehearsal)
    {
        // An isolated rehearsal may reuse the real addresses, and every machine can reach itself.
        var own = rehearsal.Hosts.SelectMany(host => new[] { host.Address, host.Ssh?.Address }).ToHashSet();
        return [.. Others.Where(place => place.Port > 0 && !own.Contains(place.Host) && !IsLoopback(place.Host))];
    }

    private static bool IsLoopback(string host) =>
        IPAddress.TryParse(host, out var address) ? IPAddress.IsLoopback(address) : host == "localhost";
}
