using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Measurements;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery;

namespace Dr.Application.Recovery;

/// <summary>
/// Checks that no part of a rehearsal is the real cluster or can reach it. A restored cluster has the identity of the real one, so its
/// members, controllers and agents would act on the real machines.
/// </summary>
/// <param name="source">Gives the addresses of the real cluster; if null, only the inventory does.</param>
internal sealed class RehearsalPreflight(HostSet hosts, RestoreSource? source)
{
    private static readonly Finding s_unknown = new(
        Severity.Critical,
        Codes.Rehearsal.SourceReachable,
        Acceptance.WholeRehearsal,
        "the addresses of the real cluster are unknown, so Dr cannot check that this rehearsal is isolated from it",
        "list its members in etcd.oldEndpoints of the inventory; a preflight can also read them from `--point`"
    );

    /// <summary>Whether the run is resumed. It then continues without workers that have failed since; the claim step reports them.</summary>
    public bool IsResumed { get; init; }

    /// <param name="targets">The endpoints of the servers that the rehearsal writes to. Null entries are ignored.</param>
    /// <param name="accepted">See <see cref="Acceptance"/>.</param>
    public async Task<IReadOnlyList<Finding>> RunAsync(
        Inventory inventory,
        IReadOnlyList<string?> targets,
        IReadOnlyList<string> accepted,
        CancellationToken cancellationToken
    )
    {
        var real = Places(inventory.Etcd?.OldEndpoints ?? []);
        var found = await Task.WhenAll(
            inventory
                .Hosts.Select(entry => ReachAsync(entry, real, inventory, cancellationToken))
                .Concat(targets.OfType<string>().Select(target => FindSameAsync(target, real, cancellationToken)))
                .Append(FindGaleraAsync(inventory.MySql, targets, cancellationToken))
        );
        var isKnown = real.Members.Count + real.Others.Count > 0;
        var unknown = inventory.Etcd is null
            ? s_unknown with
            {
                Hint =
                    "restore from a point, which records its addresses; or check the isolation yourself and accept this finding",
            }
            : s_unknown;
        return Acceptance.Apply([.. isKnown ? [] : new[] { unknown }, .. found.OfType<Finding>()], accepted);
    }

    private Task<Finding?> ReachAsync(
        HostEntry entry,
        SourcePlaces real,
        Inventory inventory,
        CancellationToken cancellationToken
    )
    {
        var host = hosts[entry.Name];
        // The machine that takes the backups has to reach them.
        var places =
            host.Machine == LocalHost.ThisMachine ? real.Members : [.. real.Members, .. real.OthersFor(inventory)];
        return SourceReach.FindAsync(host, places, IsResumed && entry.IsSpare, cancellationToken);
    }

    private SourcePlaces Places(IReadOnlyList<Uri> named) =>
        source switch
        {
            RestoreSource.FromPoint { Point: var point } => SourcePlaces.Of(point.Manifest, named),
            RestoreSource.FromFile { Old: { } old } => SourcePlaces.Of(
                old.Members.SelectMany(member => member.ClientUrls).Concat(named),
                null
            ),
            _ => SourcePlaces.Of(named, null),
        };

    private static async Task<Finding?> FindSameAsync(
        string target,
        SourcePlaces real,
        CancellationToken cancellationToken
    )
    {
        var place = SourcePlace.Parse(target);
        var others = real.Others.Where(other => other.Port == place.Port).Select(other => other.Host).ToList();
        if (!others.Contains(place.Host))
        {
            // A kubeconfig may use the host name of a server that was captured by its address.
            var addresses = await Task.WhenAll(
                others.Prepend(place.Host).Select(host => AddressesAsync(host, cancellationToken))
            );
            if (!addresses.Skip(1).SelectMany(known => known).Intersect(addresses[0]).Any())
            {
                return null;
            }
        }

        return Same(target);
    }

    private async Task<Finding?> FindGaleraAsync(
        MySqlInventory? inventory,
        IReadOnlyList<string?> targets,
        CancellationToken cancellationToken
    ) =>
        source is RestoreSource.FromPoint { Point: var point }
        && inventory is not null
        && targets.Contains(inventory.Address)
        && await CapturedGalera.HoldsAsync(point.Manifest, inventory, cancellationToken)
            ? Same(inventory.Address)
            : null;

    private static Finding Same(string target) =>
        new(
            Severity.Critical,
            Codes.Rehearsal.TargetIsSource,
            target,
            $"{target} is a real server, or has the address of one, and this rehearsal would write into it",
            "set objects.kubeconfig or mysql.host in the inventory to a server of the rehearsal; if the clusters only share the address of one Rancher, accept this finding"
        );

    private static async Task<IReadOnlyList<IPAddress>> AddressesAsync(string host, CancellationToken cancellationToken)
    {
        try
        {
            var known = IPAddress.TryParse(host, out var address)
                ? [address]
                : await Dns.GetHostAddressesAsync(host, cancellationToken);
            // A server that was captured through loopback may be named by this machine's address here.
            return known.Contains(IPAddress.Loopback) || known.Contains(IPAddress.IPv6Loopback)
                ? [.. known, .. OwnAddresses()]
                : known;
        }
        catch (SocketException)
        {
            // A name that does not resolve here cannot be reached.
            return [];
        }
    }

    private static IEnumerable<IPAddress> OwnAddresses() =>
        NetworkInterface
            .GetAllNetworkInterfaces()
            .SelectMany(adapter => adapter.GetIPProperties().UnicastAddresses)
            .Select(unicast => unicast.Address);
}
