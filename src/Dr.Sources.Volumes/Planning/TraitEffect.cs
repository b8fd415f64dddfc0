using Dr.Findings;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>What a restore means for one <see cref="DatabaseTrait"/>. The pages in docs/databases list them. Pure.</summary>
/// <param name="Severity">A warning also gets a row.</param>
/// <param name="Consequence">Continues a sentence that begins with the title.</param>
internal sealed record TraitEffect(string Title, Severity Severity, string Consequence, string Hint)
{
    /// <returns>Null if it has none, or if it only keeps a clone stopped.</returns>
    public static TraitEffect? Of(DatabaseTrait trait, bool isClone) =>
        (trait, isClone) switch
        {
            (DatabaseTrait.Subscriptions, true) => new(
                "subscriptions",
                Severity.Notice,
                "are disabled in the clone and have no slot, so that they take no changes from the original",
                "if the clone is to replicate too, create new subscriptions with other slot names"
            ),
            (DatabaseTrait.Subscriptions, false) => new(
                "subscriptions",
                Severity.Warning,
                "continue where their publishers are now, so the changes since the restored state are missing",
                "for each, run DROP SUBSCRIPTION, and then CREATE SUBSCRIPTION, which copies the rows again. Its tables must be empty for that, so save them first"
            ),
            (DatabaseTrait.LogicalSlots, false) => new(
                "logical replication slots",
                Severity.Warning,
                "have consumers that keep the discarded changes, and cannot continue",
                "create each subscription or connector again, with a new slot and a new initial copy; save its present rows first"
            ),
            (DatabaseTrait.UnloggedTables, _) => new(
                "unlogged tables",
                Severity.Warning,
                "are empty, and unlogged sequences start again, because neither the backup of a running server nor its log has their data",
                "let the application fill them again; `ALTER TABLE NAME SET LOGGED` protects one from then on"
            ),
            (DatabaseTrait.MemoryTables, _) => new(
                "in-memory tables",
                Severity.Notice,
                "are empty, as after any restart of the server",
                "let the application fill them again"
            ),
            _ => null,
        };
}
