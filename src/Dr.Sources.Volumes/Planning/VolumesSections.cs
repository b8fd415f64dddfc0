using Dr.Recovery;

namespace Dr.Sources.Volumes.Planning;

/// <summary>The sections that this module adds to the inventory, the plan and the report.</summary>
public static class VolumesSections
{
    extension(Inventory inventory)
    {
        public VolumesInventory? Volumes
        {
            get => inventory.Section<VolumesInventory>("volumes");
            set => inventory.SetSection("volumes", value);
        }

        public VolumesInventory RequiredVolumes => inventory.Required<VolumesInventory>("volumes");
    }

    extension(RestorePlan plan)
    {
        public VolumesRestorePlan? Volumes
        {
            get => plan.Section<VolumesRestorePlan>("volumes");
            set => plan.SetSection("volumes", value);
        }

        public VolumesRestorePlan RequiredVolumes => plan.Required<VolumesRestorePlan>("volumes");
    }

    extension(RestoreReport report)
    {
        public VolumesObservation? Volumes
        {
            get => report.Section<VolumesObservation>("volumes");
            set => report.SetSection("volumes", value);
        }
    }
}
