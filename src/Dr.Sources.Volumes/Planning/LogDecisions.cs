using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Segments;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>What a plan says about the databases that their logs take to a moment, and about the files that stay behind. Pure.</summary>
internal static class LogDecisions
{
    public static RestorePlan Add(RestorePlan plan, RestoreSource.FromPoint source)
    {
        var databases = plan.RequiredVolumes.Databases.Where(database => database.Log is not null).ToList();
        var notices = databases
            .Where(database => database.Log!.Replay is not null)
            .Select(database => OlderFiles(plan, database, source));
        return plan.With(
            [.. databases.Select(database => DecisionOf(plan, database).AsDetail(plan.RequiredVolumes.IsRebuild))],
            []
        ) with
        {
            Notices = [.. plan.Notices, .. notices.OfType<Finding>()],
        };
    }

    private static Decision DecisionOf(RestorePlan plan, PlannedDatabase database)
    {
        var (reached, shortfall, replay) = database.Log!;
        var how = replay is null
            ? "its backup has all commits up to then"
            : $"{HumanText.Size(replay.Bytes)} of its log are replayed onto its backup";

        // The server may have committed more since its log was stored.
        var discarded =
            database is { IsClone: false, Log.LaterCommits: > 0 and var count } && !plan.RequiredVolumes.IsRebuild
                ? $", which discards at least {HumanText.Count(count, "later transaction")}"
                : "";
        return new(
            $"moment of {database.Name}",
            RestoreMoment.Text(reached) + discarded,
            shortfall is null ? how : $"OLDER than requested: {shortfall}"
        );
    }

    private static Finding? OlderFiles(RestorePlan plan, PlannedDatabase database, RestoreSource.FromPoint source)
    {
        var volumes = plan.RequiredVolumes;
        var space = ClaimName.Of(database.First.Name).Namespace;
        var older = volumes
            .Destinations()
            .Select(target => target.Snapshot)
            .Where(snapshot => snapshot.Application() == space && !volumes.HasOnlyLogged(snapshot.Name))
            .Where(snapshot => !(snapshot.Moment >= database.Log!.Reached))
            .ToList();
        if (older.Count == 0)
        {
            return null;
        }

        var agreed = VolumesFacts
            .Of(source.Point.Manifest)
            .Snapshots.First(snapshot => snapshot.Name == database.First.Name)
            .Moment;
        var hint = "no backup has both of one moment; check the application afterwards";
        if (agreed is { } moment && older.TrueForAll(snapshot => snapshot.Moment == agreed))
        {
            var ofPoint = plan.Claims is null
                ? $"the point {source.Point.Id} without --at"
                : $"`--from {source.Point.Id}` instead";
            hint =
                $"they last agreed at {RestoreMoment.Text(moment)}; for that state, use {(moment < source.Point.CompletedAt ? ofPoint : $"`--at {RestoreMoment.Text(moment)}`")}";
        }

        var alone = plan.Inventory.Rollback is { Claim: null, Data: null }
            ? $". To keep the present files, roll back only pvc/{database.First.Claim}"
            : "";
        return new Finding(
            Severity.Notice,
            Codes.Volumes.OlderFiles,
            database.Name,
            $"is as of {RestoreMoment.Text(database.Log!.Reached)}, and may refer to files that {string.Join(", ", older.Select(snapshot => snapshot.Name))} did not have at {RestoreMoment.Text(older.Min(snapshot => snapshot.CapturedAt))}",
            hint + alone
        );
    }
}
