using Dr.Recovery;

namespace Dr.Sources.Volumes.Planning;

/// <summary>The sections that this module adds to the inventory, the plan and the report.</summary>
public static class VolumesSections
{
    extension(Inventory inventory)
    {
        public VolumesInventory? Volumes
        {
            get => inventory.Section<VolumesInventory>();
            set => inventory.SetSection(value);
        }

        public VolumesInventory RequiredVolumes => inventory.Required<VolumesInventory>("Volumes");
    }

    extension(RestorePlan plan)
    {
        public VolumesRestorePlan? Volumes
        {
            get => plan.Section<VolumesRestorePlan>();
            set => plan.SetSection(value);
        }

        public VolumesRestorePlan RequiredVolumes => plan.Required<VolumesRestorePlan>("Volumes");
    }

    extension(RestoreReport report)
    {
        public VolumesObservation? Volumes
        {
            get => report.Section<VolumesObservation>();
            set => report.SetSection(value);
        }
    }
}
