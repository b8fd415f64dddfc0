using Dr.Modules.Restores;
using Dr.Recovery;

namespace Dr.Sources.Kubernetes.Planning;

/// <summary>What cluster objects add to inventories, plans and reports.</summary>
public static class ObjectsSections
{
    extension(Inventory inventory)
    {
        public ObjectsInventory? Objects
        {
            get => inventory.Section<ObjectsInventory>("objects");
            set => inventory.SetSection("objects", value);
        }

        public ObjectsInventory RequiredObjects => inventory.Required<ObjectsInventory>("objects");
    }

    extension(RestorePlan plan)
    {
        public ObjectsRestorePlan? Objects
        {
            get => plan.Section<ObjectsRestorePlan>("objects");
            set => plan.SetSection("objects", value);
        }

        public ObjectsRestorePlan RequiredObjects => plan.Required<ObjectsRestorePlan>("objects");
    }

    extension(RestoreReport report)
    {
        public ObjectsObservation? Objects
        {
            get => report.Section<ObjectsObservation>("objects");
            set => report.SetSection("objects", value);
        }
    }

    extension(PreflightReport report)
    {
        public MeasuredCluster? Cluster
        {
            get => report.Section<MeasuredCluster>("cluster");
            set => report.SetSection("cluster", value);
        }
    }
}
