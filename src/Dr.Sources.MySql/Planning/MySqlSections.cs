using Dr.Modules.Restores;
using Dr.Recovery;

namespace Dr.Sources.MySql.Planning;

/// <summary>What the database adds to inventories, plans and reports.</summary>
public static class MySqlSections
{
    extension(Inventory inventory)
    {
        public MySqlInventory? MySql
        {
            get => inventory.Section<MySqlInventory>("mySql");
            set => inventory.SetSection("mySql", value);
        }

        public MySqlInventory RequiredMySql => inventory.Required<MySqlInventory>("mySql");
    }

    extension(RestorePlan plan)
    {
        public MySqlRestorePlan? MySql
        {
            get => plan.Section<MySqlRestorePlan>("mySql");
            set => plan.SetSection("mySql", value);
        }

        public MySqlRestorePlan RequiredMySql => plan.Required<MySqlRestorePlan>("mySql");
    }

    extension(RestoreReport report)
    {
        public MySqlObservation? MySql
        {
            get => report.Section<MySqlObservation>("mySql");
            set => report.SetSection("mySql", value);
        }
    }

    extension(PreflightReport report)
    {
        public MeasuredServer? MySql
        {
            get => report.Section<MeasuredServer>("mySql");
            set => report.SetSection("mySql", value);
        }
    }
}
