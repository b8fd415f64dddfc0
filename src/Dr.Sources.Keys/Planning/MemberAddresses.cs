using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Keys.Planning;

/// <summary>Maps the captured etcd members to the inventory's members, independently of other services on the old machines. Pure.</summary>
internal static class MemberAddresses
{
    /// <returns>Old to new, with ports. Includes unchanged members, because another service on the same machine may have moved.</returns>
    public static IEnumerable<(string Old, string New)> Of(RestorePlan plan)
    {
        var named = plan.Inventory.RequiredKeys.Addresses;
        var old = plan.Keys!.Members;
        var now = plan.Inventory.Etcd?.Members ?? [];
        var gone = Gone(plan);
        var added = now.Where(current => !old.Any(member => IsAt(member, current))).ToList();
        var heirs = added.Count > 0 ? added : now;
        return gone.SelectMany((member, index) => Led(member, heirs[index % heirs.Count]))
            .Concat(old.Except(gone).SelectMany(member => Led(member, null)));

        IEnumerable<(string Old, string New)> Led(RecordedMember member, EtcdMemberEntry? heir) =>
            Pairs(member.ClientUrls, heir?.ClientUrl).Concat(Pairs(member.PeerUrls, heir?.PeerUrl));

        // Explicit mappings take precedence. 0.0.0.0 and loopback addresses always mean the local machine.
        IEnumerable<(string Old, string New)> Pairs(IReadOnlyList<Uri> urls, Uri? heir) =>
            urls.Where(url => url is { IsLoopback: false, Host: not "0.0.0.0" } && !IsNamed(url.IdnHost))
                .Select(url => (Place(url), Place(heir ?? url)));

        bool IsNamed(string address) =>
            named.TryGetValue(address, out var becomes) && becomes != KeysInventory.OwnAddress;
    }

    /// <summary>
    /// Captured members that are no longer in the cluster. Empty if the run does not restore etcd and the inventory lists no majority:
    /// such a run repairs individual machines of a running cluster.
    /// </summary>
    public static IReadOnlyList<RecordedMember> Gone(RestorePlan plan)
    {
        var old = plan.Keys!.Members;
        var now = plan.Inventory.Etcd?.Members ?? [];
        return !plan.Parts.Contains(RestoreParts.Etcd) && 2 * now.Count <= old.Count
            ? []
            :
            [
                .. old.Where(member => !now.Any(current => IsAt(member, current)))
                    .OrderBy(member => member.Name, StringComparer.Ordinal),
            ];
    }

    private static bool IsAt(RecordedMember old, EtcdMemberEntry one) =>
        old.ClientUrls.Any(url => Place(url) == Place(one.ClientUrl));

    private static string Place(Uri url) => $"{url.Host}:{url.Port}";
}
