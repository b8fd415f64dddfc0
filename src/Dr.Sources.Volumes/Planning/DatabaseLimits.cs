using Dr.Findings;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>What a plan says about the limits that apply to its databases, as far as their backups show them. Pure.</summary>
internal static class DatabaseLimits
{
    public static RestorePlan Add(RestorePlan plan)
    {
        var restored = plan.RequiredVolumes.Destinations().Select(target => target.Snapshot.Name).ToHashSet();
        var databases = plan
            .RequiredVolumes.Databases.Where(database => restored.Contains(database.First.Name))
            .ToList();
        var shared = databases.Where(database => plan.Inventory.RequiredVolumes.IsElsewhere).SelectMany(SharedWithOld);
        var notices = databases.Where(database => database.Log?.HasOlderSettings == true).Select(OlderSettings);
        return plan.With([.. databases.SelectMany(DecisionsOf), .. shared], []) with
        {
            Notices = [.. plan.Notices, .. notices],
        };
    }

    // They are not findings, because the recovery determines what the restored state really has.
    private static IEnumerable<Decision> DecisionsOf(PlannedDatabase database)
    {
        foreach (var trait in database.First.Member.Traits ?? [])
        {
            if (TraitEffect.Of(trait, database.IsClone) is { } effect)
            {
                yield return new($"{effect.Title} of {database.Name}", effect.Consequence, effect.Hint);
            }
        }

        if (database is { IsClone: false, First.Member.Archives: true })
        {
            yield return new(
                $"archive of {database.Name}",
                "needs a new base backup afterwards",
                "its backups since the restored state belong to the abandoned timeline"
            );
        }
    }

    private static IEnumerable<Decision> SharedWithOld(PlannedDatabase database)
    {
        var member = database.First.Member;
        string?[] ties =
        [
            member.Archives == true ? "its archive" : null,
            member.Traits?.Contains(DatabaseTrait.Subscriptions) == true ? "the slots of its subscriptions" : null,
            member.Traits?.Contains(DatabaseTrait.RemoteAccess) == true ? "the servers of its remote tables" : null,
        ];
        if (ties.OfType<string>().ToList() is [_, ..] shared)
        {
            yield return new(
                $"both copies of {database.Name} would write to",
                string.Join(", ", shared),
                "if the old cluster still runs; stop it, or block this one's way there"
            );
        }
    }

    private static Finding OlderSettings(PlannedDatabase database) =>
        new(
            Severity.Notice,
            Codes.Volumes.Limit,
            database.Name,
            "its configuration files are those of its backup; a later change, such as by ALTER SYSTEM, is not in its log",
            "compare its settings and pg_hba.conf with what you expect, and repeat that change"
        );
}
