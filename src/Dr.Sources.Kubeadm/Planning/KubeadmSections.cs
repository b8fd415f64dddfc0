using Dr.LiveCluster.Verification;
using Dr.Recovery;

namespace Dr.Sources.Kubeadm.Planning;

/// <summary>What kubeadm adds to inventories and reports.</summary>
public static class KubeadmSections
{
    extension(Inventory inventory)
    {
        public KubeadmInventory? Kubeadm
        {
            get => inventory.Section<KubeadmInventory>("kubeadm");
            set => inventory.SetSection("kubeadm", value);
        }

        public KubeadmInventory RequiredKubeadm => inventory.Required<KubeadmInventory>("kubeadm");
    }

    extension(RestoreReport report)
    {
        public ClusterObservation? Kubeadm
        {
            get => report.Section<ClusterObservation>("kubeadm");
            set => report.SetSection("kubeadm", value);
        }
    }
}
