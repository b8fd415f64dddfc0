using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Keys.Planning;
using Dr.Sources.Machines.Planning;

namespace Dr.Application.Recovery;

/// <summary>The parts that a run restores, and the portion of the inventory that it uses. Pure.</summary>
/// <param name="Inventory">
/// Omits keys if none are restored, so that no step relies on those files. For an in-place restore of etcd only, omits the machines
/// that are not involved.
/// </param>
/// <param name="Parts">In the order of the plan.</param>
/// <param name="Left">A decision for each part that the source or the inventory has, but that is left out.</param>
public sealed record RestoreScope(Inventory Inventory, IReadOnlyList<string> Parts, IReadOnlyList<Decision> Left)
{
    private static readonly Decision s_database = new(
        "database services",
        "run on",
        "rows are loaded into that server, so it must already be running"
    );

    /// <param name="held">What the point or the file holds.</param>
    /// <param name="inventory">All available targets.</param>
    /// <param name="only">What was asked for; empty: everything.</param>
    /// <param name="inPlace">See <see cref="RestoreKind.StopsOldCluster"/>.</param>
    /// <exception cref="DrException">As <see cref="PartChoice.Choose"/>.</exception>
    public static RestoreScope Of(
        PartCatalog catalog,
        IReadOnlyList<string> held,
        Inventory inventory,
        IReadOnlyList<string> only,
        bool inPlace
    )
    {
        // Other services on these machines do not need etcd and would be stopped unnecessarily.
        if (inPlace && only.Count == 0 && held is [RestoreParts.Etcd])
        {
            only = held;
        }

        var masters = inventory.Services?.Groups.Where(group => group.Role == RoleNames.Master).ToList() ?? [];
        // An API server that keeps running would write its cached state into the older data.
        if (inPlace && masters.Count > 0 && only.Contains(RestoreParts.Etcd) && !only.Contains(RestoreParts.Services))
        {
            only = [.. only, RestoreParts.Services];
            inventory = inventory with { Services = new ServicesInventory(masters) };
        }

        var (parts, left) = catalog.Choose(held, catalog.PlacedIn(inventory), only);
        var others = inventory.Services?.Groups.Where(group => group.Role != RoleNames.Database).ToList() ?? [];
        if (
            parts.Contains(RestoreParts.MySql)
            && parts.Contains(RestoreParts.Services)
            && others.Count < inventory.RequiredServices.Groups.Count
        )
        {
            left = [.. left, s_database];
            inventory = inventory with { Services = new ServicesInventory(others) };
        }

        if (inPlace && parts is [RestoreParts.Etcd] or [RestoreParts.Etcd, RestoreParts.Services])
        {
            inventory = inventory with { Hosts = Concerned(inventory, parts) };
        }

        return new RestoreScope(
            parts.Contains(RestoreParts.Keys) ? inventory : inventory with { Keys = null },
            parts,
            left
        );
    }

    // A machine that does not depend on etcd may also be down or faulty, and must not block the restore of etcd.
    private static IReadOnlyList<HostEntry> Concerned(Inventory inventory, IReadOnlyList<string> parts)
    {
        var members = inventory.RequiredEtcd.Members.Select(member => member.Host).ToHashSet();
        var started = parts.Contains(RestoreParts.Services) ? inventory.RequiredServices.Groups : [];
        return
        [
            .. inventory.Hosts.Where(host => members.Contains(host.Name) || !ServicesSteps.On(host, started).IsEmpty),
        ];
    }
}
