using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>The warnings of a restore about one database. Pure.</summary>
internal sealed class DatabaseFindings(RestorePlan plan, PlannedDatabase database)
{
    private const int MaxNamed = 10;

    public Finding Needs(ManualStep step) => Warning(Codes.Volumes.NotRecovered, database.Name, step);

    public Finding NotServing(string problem) =>
        Warning(
            Codes.Volumes.NotServing,
            database.Name,
            new(
                $"does not work yet: {problem}",
                $"read the logs of its pods in {database.Namespace}; {plan.HowToRepeat("checks it again")}"
            )
        );

    public Finding LeftOut(IEnumerable<string> volumes) =>
        Needs(
            new(
                $"was restored without {string.Join(", ", volumes)}, so its primary and its replicas do not match",
                $"to set the whole database back, stop all its pods and run `dr-restore {CommandForAll()}`. Otherwise choose the member whose data counts, and set up the others from it"
            )
        );

    public Finding Outdated(string newer) =>
        Needs(
            new(
                $"was not recovered, because the point has only an earlier snapshot of its primary. {newer} may have newer data, and keeps it",
                $"start only {newer}, promote it, and set up the other members from it; if it archives its log, give it an empty archive first. Or restore a point that has all members"
            )
        );

    public IEnumerable<Finding> OfOtherMembers() =>
        database is { OtherMembers: { } problem, IsClone: false }
            ?
            [
                Needs(
                    new(
                        problem,
                        "if they are members of one database, only the primary of the point may start as it is: empty the claims of the others, and set them up from it"
                    )
                ),
            ]
            : [];

    /// <summary>What its traits mean for this restore. The findings about a clone's claims keep their workloads stopped.</summary>
    /// <param name="recovered">Null if it was not recovered.</param>
    public IEnumerable<Finding> OfTraits(IServerRecovery engine, RecoveredDatabase? recovered)
    {
        var found = recovered?.Traits ?? FoundTraits.None;
        var recorded = (database.First.Member.Traits ?? []).Where(trait => !found.IsChecked(trait));
        foreach (var trait in found.All.Union(recorded))
        {
            // Only the recovery disables the subscriptions of a clone.
            var isPending = database.IsClone && trait == DatabaseTrait.Subscriptions && !found.IsChecked(trait);
            if (!isPending && TraitEffect.Of(trait, database.IsClone) is { } effect)
            {
                var subject = $"{database.Name} {effect.Title}";
                var plain = new Finding(effect.Severity, Codes.Volumes.Limit, subject, effect.Consequence, effect.Hint);
                yield return plain with
                {
                    Message = plain.Message + Names(found, trait),
                    Unsealed = plain,
                };
            }
        }

        foreach (var step in database.IsClone ? BeforeCloneStarts(engine, recovered, found) : [])
        {
            foreach (var server in database.Servers)
            {
                yield return Warning(Codes.Objects.Collision, server.Claim, step);
            }
        }
    }

    private static string Names(FoundTraits found, DatabaseTrait trait) =>
        found.NamesOf(trait).Distinct().ToList() switch
        {
            [] => "",
            { Count: <= MaxNamed } names => $": {string.Join(", ", names)}",
            var names => $": {string.Join(", ", names.Take(MaxNamed))} and {names.Count - MaxNamed} more",
        };

    private IEnumerable<ManualStep> BeforeCloneStarts(
        IServerRecovery engine,
        RecoveredDatabase? recovered,
        FoundTraits found
    )
    {
        const string Isolate =
            "before you start the clone, give its namespace a NetworkPolicy that denies all egress; remove that when the clone no longer leads to other servers";
        if (database.Servers.Any(server => server.Member.Archives ?? recovered is null))
        {
            yield return new(
                "may write to the archive of its original",
                "before you start the clone, turn off its archiving, its restore command and its backup jobs, or give them another place"
            );
        }

        if (engine.BeforeCloneStarts(database) is { } step)
        {
            yield return step;
        }

        if (!found.IsChecked(DatabaseTrait.RemoteAccess))
        {
            yield return new(
                "may use other servers, because Dr could not look for its subscriptions and remote tables",
                Isolate
            );
        }
        else if (found.All.Contains(DatabaseTrait.RemoteAccess))
        {
            yield return new($"may write to other servers{Names(found, DatabaseTrait.RemoteAccess)}", Isolate);
        }
    }

    private string CommandForAll()
    {
        var items = database.Volumes.Select(name => $"PersistentVolumeClaim/{name}");
        var copy = database.IsClone ? $" --as {database.Namespace}" : "";
        return plan.Claims is null
            ? $"run {plan.Origin.Point} --inventory FILE --only volumes --select {string.Join(" --select ", items)}"
            : $"restore {string.Join(' ', items)} --from {plan.Origin.Point} --overwrite{copy}";
    }

    private Finding Warning(string code, string subject, ManualStep step) =>
        new(Severity.Warning, code, subject, $"{database.Engine} {step.Problem}", step.Hint);
}
