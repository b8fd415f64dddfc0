using System.Net;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Keys.Planning;

/// <summary>
/// Maps old addresses to new ones in a host's key material. A master's files refer to the master itself, and a worker's kubeconfig to a
/// master. So a captured machine's address maps to the host's own if the host receives that machine's keys, and otherwise to the first
/// master (or else the first host) that receives them. <see cref="KeysInventory.Addresses"/> takes precedence. Pure.
/// </summary>
public static class KeyAddresses
{
    /// <returns>Old to new.</returns>
    public static IReadOnlyDictionary<string, string> On(HostEntry host, RestorePlan plan)
    {
        return Machines(plan)
            .Select(pair => (pair.Old, New: pair.New == KeysInventory.OwnAddress ? InPlaceOf(pair.Old) : pair.New))
            .Where(pair => pair.Old != pair.New)
            .Concat(MemberAddresses.Of(plan))
            .DistinctBy(pair => pair.Old)
            .ToDictionary(pair => pair.Old, pair => pair.New);

        // Other machines refer to that machine as their API server, even if it was also an etcd member.
        static bool IsMaster(HostEntry heir) => heir.Roles.Contains(RoleNames.Master);

        string InPlaceOf(string old)
        {
            var heirs = Heirs(old, plan);
            return heirs.Count == 0 || heirs.Exists(heir => heir.Name == host.Name)
                ? host.Address
                : heirs.OrderByDescending(IsMaster).ThenByDescending(heir => heir.Address == old).First().Address;
        }
    }

    /// <summary>Addresses of the captured cluster that no host has now and that have no mapping.</summary>
    public static IReadOnlyList<string> Lost(RestorePlan plan)
    {
        // If the members stay, machines that receive no keys are assumed to stay too.
        if (MemberAddresses.Gone(plan).Count == 0)
        {
            return [];
        }

        var members = plan.Keys!.Members.SelectMany(member => member.ClientUrls).Select(url => url.IdnHost);
        return
        [
            .. members
                .Concat(plan.Keys!.Source.Bundles.Select(bundle => bundle.Address).OfType<string>())
                .Where(IsOfMachine)
                .Except(Machines(plan).Select(pair => pair.Old))
                .Except(plan.Inventory.Hosts.Select(host => host.Address)),
        ];
    }

    /// <summary>The plan's decision about addresses.</summary>
    public static Decision Decide(RestorePlan plan)
    {
        var moved = Machines(plan).Concat(MemberAddresses.Of(plan)).Where(pair => pair.Old != pair.New).ToList();
        return moved.Count == 0
            ? new("addresses in keys", "as captured", "neither the point nor the inventory names one that has moved")
            : new(
                "addresses in keys",
                string.Join(", ", moved.Select(pair => $"{pair.Old} becomes {InWords(pair.New)}")),
                "certificates with an old address are reissued for the same key by their own CA; text files get the new address"
            );
    }

    private static string InWords(string address) =>
        address == KeysInventory.OwnAddress ? "that of each host that gets its keys" : address;

    private static IEnumerable<(string Old, string New)> Machines(RestorePlan plan)
    {
        var named = plan.Inventory.RequiredKeys.Addresses;
        var moved = plan.Keys!.Source.Bundles.Select(bundle => bundle.Address)
            .OfType<string>()
            .Where(old => IsOfMachine(old) && HasMoved(old, plan));
        return named
            .Select(pair => (Old: pair.Key, New: pair.Value))
            .Concat(moved.Except(named.Keys).Select(old => (Old: old, New: KeysInventory.OwnAddress)));
    }

    // IP addresses only: many flags do not accept a name, and a name may refer to the same machine.
    private static bool HasMoved(string old, RestorePlan plan)
    {
        var heirs = Heirs(old, plan);
        return heirs.Exists(heir => heir.Address != old)
            && heirs.TrueForAll(heir => IPAddress.TryParse(heir.Address, out _));
    }

    /// <summary>The hosts that get keys of the machine with that address.</summary>
    private static List<HostEntry> Heirs(string old, RestorePlan plan) =>
        [
            .. plan.Keys!.Source.Bundles.Where(bundle => bundle.Address == old)
                .SelectMany(bundle => plan.Inventory.RequiredKeys.Bundles.GetValueOrDefault(bundle.Name) ?? [])
                .Select(plan.Inventory.Host),
        ];

    // A DNS name resolves to the new machine once its zone is updated, and may also identify a member or a node.
    private static bool IsOfMachine(string address) =>
        IPAddress.TryParse(address, out var known) && !IPAddress.IsLoopback(known) && !known.Equals(IPAddress.Any);
}
