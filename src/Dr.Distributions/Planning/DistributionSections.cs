using Dr.LiveCluster.Verification;
using Dr.Recovery;

namespace Dr.Distributions.Planning;

/// <summary>What RKE2 and k3s add to inventories and reports.</summary>
public static class DistributionSections
{
    extension(Inventory inventory)
    {
        public DistributionInventory? Distribution
        {
            get => inventory.Section<DistributionInventory>("distribution");
            set => inventory.SetSection("distribution", value);
        }

        public DistributionInventory RequiredDistribution => inventory.Required<DistributionInventory>("distribution");
    }

    extension(RestoreReport report)
    {
        public DistributionObservation? Distribution
        {
            get => report.Section<DistributionObservation>("distribution");
            set => report.SetSection("distribution", value);
        }
    }
}

/// <param name="Objects">Of the point's lasting objects: how many the cluster has.</param>
/// <param name="Members">Of the servers with the role etcd: how many are the voting members of one cluster.</param>
public sealed record DistributionObservation(ReadyCount Objects, ReadyCount Members, ClusterObservation Cluster)
{
    /// <summary>Whether it is known to have started from the file that the run has sent.</summary>
    public bool IsIdentified { get; init; }
}
