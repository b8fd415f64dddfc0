using Dr.Recovery;

namespace Dr.Modules.Topology;

/// <summary>The sections that several modules read: where the members of etcd are, and which hosts get key material.</summary>
public static class TopologySections
{
    extension(Inventory inventory)
    {
        public EtcdInventory? Etcd
        {
            get => inventory.Section<EtcdInventory>("etcd");
            set => inventory.SetSection("etcd", value);
        }

        public EtcdInventory RequiredEtcd => inventory.Required<EtcdInventory>("etcd");

        public KeysInventory? Keys
        {
            get => inventory.Section<KeysInventory>("keys");
            set => inventory.SetSection("keys", value);
        }

        public KeysInventory RequiredKeys => inventory.Required<KeysInventory>("keys");
    }

    extension(RestorePlan plan)
    {
        /// <summary>The hosts that the run claims. A replacement claims only those with a member: any other may be dead too.</summary>
        public IReadOnlyList<HostEntry> Hosts =>
            plan.Origin.Replaced is null && !plan.Parts.Contains(RestoreParts.Member)
                ? [.. plan.Inventory.Hosts.Where(host => plan.ChangedHosts?.Contains(host.Name) != false)]
                :
                [
                    .. plan.Inventory.Hosts.Where(host =>
                        plan.Inventory.RequiredEtcd.Members.Any(member => member.Host == host.Name)
                    ),
                ];
    }
}
