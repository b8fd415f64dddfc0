using Dr.Recovery;

namespace Dr.Modules.Restores;

/// <summary>What a rollback adds to inventories, plans and reports.</summary>
public static class RollbackSections
{
    extension(Inventory inventory)
    {
        /// <summary>Null unless the run is a rollback.</summary>
        public Rollback? Rollback
        {
            get => inventory.Section<Rollback>("rollback");
            set => inventory.SetSection("rollback", value);
        }
    }

    extension(RestoreReport report)
    {
        /// <summary>After a rollback: the command that returns to the state before it. Otherwise null.</summary>
        public string? Undo
        {
            get => report.Section<string>("undo");
            set => report.SetSection("undo", value);
        }

        /// <inheritdoc cref="Rollback.Undoes"/>
        public RunId? Undoes
        {
            get => report.Section<RunId?>("undoes");
            set => report.SetSection("undoes", value);
        }
    }

    extension(RestorePlan plan)
    {
        /// <summary>Null unless the run is a rollback.</summary>
        public IReadOnlyList<LaterClaim>? LaterClaims
        {
            get => plan.Section<IReadOnlyList<LaterClaim>>("laterClaims");
            set => plan.SetSection("laterClaims", value);
        }
    }
}
