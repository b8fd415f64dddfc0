using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>The warnings of a restore about one database. Pure.</summary>
internal sealed class DatabaseFindings(RestorePlan plan, PlannedDatabase database)
{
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

    /// <summary>These keep the workloads of a clone stopped.</summary>
    /// <param name="recovered">Null if it was not recovered.</param>
    public IEnumerable<Finding> OfClone(IServerRecovery engine, RecoveredDatabase? recovered)
    {
        var step = engine.BeforeCloneStarts(database);
        if (database.Servers.Any(server => server.Member.Archives ?? recovered is null))
        {
            step = new(
                "may write to the archive of its original",
                "before you start the clone, turn off its archiving, its restore command and its backup jobs, or give them another place"
            );
        }

        return database.IsClone && step is not null
            ? database.Servers.Select(server => Warning(Codes.Objects.Collision, server.Claim, step))
            : [];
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
