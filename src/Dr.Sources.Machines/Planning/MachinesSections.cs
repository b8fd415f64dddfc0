using Dr.Modules.Measurements;
using Dr.Recovery;

namespace Dr.Sources.Machines.Planning;

/// <summary>What the machines add to inventories, plans and reports.</summary>
public static class MachinesSections
{
    extension(Inventory inventory)
    {
        public ServicesInventory? Services
        {
            get => inventory.Section<ServicesInventory>("services");
            set => inventory.SetSection("services", value);
        }

        public ServicesInventory RequiredServices => inventory.Required<ServicesInventory>("services");

        public LoadBalancerInventory? LoadBalancer
        {
            get => inventory.Section<LoadBalancerInventory>("loadBalancer");
            set => inventory.SetSection("loadBalancer", value);
        }

        public LoadBalancerInventory RequiredLoadBalancer => inventory.Required<LoadBalancerInventory>("loadBalancer");

        /// <summary>The hardware requirements; null uses the built-in default.</summary>
        public HardwareProfile? Hardware
        {
            get => inventory.Section<HardwareProfile>("hardware");
            set => inventory.SetSection("hardware", value);
        }

        public WantedVersions Versions
        {
            get => inventory.Section<WantedVersions>("versions") ?? new();
            set => inventory.SetSection("versions", value);
        }

        /// <summary>This inventory with what <see cref="ServicesInventory.AskedAs"/> takes from another one.</summary>
        public Inventory AskedAs(Inventory other) =>
            inventory.Services is { } own && other.Services is { } asked
                ? inventory with
                {
                    Services = own.AskedAs(asked),
                }
                : inventory;
    }

    extension(RestorePlan plan)
    {
        /// <summary>Whether the services of the inventory are stopped before and started after.</summary>
        public bool StartsServices
        {
            get => plan.Section<bool>("startsServices");
            set => plan.SetSection("startsServices", value);
        }

        public bool VerifiesLoadBalancer
        {
            get => plan.Section<bool>("verifiesLoadBalancer");
            set => plan.SetSection("verifiesLoadBalancer", value);
        }
    }

    extension(RestoreReport report)
    {
        public ServicesObservation? Services
        {
            get => report.Section<ServicesObservation>("services");
            set => report.SetSection("services", value);
        }

        public LoadBalancerObservation? LoadBalancer
        {
            get => report.Section<LoadBalancerObservation>("loadBalancer");
            set => report.SetSection("loadBalancer", value);
        }
    }
}
