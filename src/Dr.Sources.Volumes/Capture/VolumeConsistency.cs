using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Decides how consistent a new snapshot and each of its databases is. Pure.</summary>
internal static class VolumeConsistency
{
    /// <param name="servers">Of the volume's group.</param>
    /// <param name="sharing">The volumes of that group that have the moment of the namespace.</param>
    public static CopyResult Record(
        CopyResult result,
        IReadOnlyList<ServerOutcome> servers,
        IReadOnlyList<string> sharing
    )
    {
        if (result.Fresh is not { } fresh)
        {
            return result;
        }

        var running = servers.SelectMany(server => OfServer(result, server, sharing)).ToList();
        var all = running.Concat(OfFiles(result, running.ConvertAll(copy => copy.Database))).ToList();
        var databases = all.ConvertAll(copy => copy.Database);
        var torn = all.FindAll(copy => copy.Database.Consistency == Consistency.Changed);
        var files = Plain(result, result.Scan.HasChangedApartFrom(result.Covered));
        var problem = torn.Count > 0 ? OfDatabases(result, torn) : OfOtherFiles(result, files);
        return result with
        {
            Inconsistency = problem,
            Fallback =
                problem is null && result.Wanted is { CopiesDatabases: true, Pause: null } ? FallbackOf(running) : null,
            Fresh = fresh with
            {
                CapturedAt = databases
                    .Select(database => database.Logged?.Until ?? database.CopiedAt ?? fresh.CapturedAt)
                    .Append(fresh.CapturedAt)
                    .Min(),
                Consistency = OfVolume(files, databases.ConvertAll(database => database.Consistency)),
                Databases = all.Count == 0 ? null : databases,
                IgnoresDatabases = result.Wanted.IgnoresDatabases,
                MayBeInconsistent = result.Wanted.MayBeInconsistent,
                Inconsistency = problem?.Message.Split('\n')[0],
                LastConsistentPoint = problem is null && !fresh.IsIncomplete ? null : result.Wanted.LastConsistentPoint,
            },
        };
    }

    public static string PauseHint(WantedVolume wanted) =>
        $"to freeze its pods for a moment, add {Setting("pause", wanted)}";

    private static string Setting(string key, WantedVolume wanted)
    {
        var selector = wanted.Volume.Claim is { } claim ? $"claim: {claim}" : $"volume: {wanted.Volume.Volume}";
        return $"`{key}: [{{{selector}}}]` to volumes in dr.yaml";
    }

    private static IEnumerable<DatabaseCopy> OfServer(
        CopyResult result,
        ServerOutcome outcome,
        IReadOnlyList<string> sharing
    )
    {
        var (server, copiedAt, failure) = outcome;
        var lacksData = failure is not null && server.HasDataElsewhere && result.Wanted.CopiesDatabases;
        // It may have written to a volume that looks unchanged, while another one was read.
        var isSpread = server.Volumes.Count > 1;
        var isTorn = lacksData || (isSpread && !result.HasHook && server.Volumes.Except(sharing).Any());
        foreach (var found in server.On(result.Name, Consistency.Database).Select(result.Scan.Complete))
        {
            var database = found with { Engine = server.Login?.Engine.Name ?? found.Engine };
            var plain = isTorn
                ? Consistency.Changed
                : Plain(
                    result,
                    (isSpread && result.IsConverged) || result.Scan.HasChanged(server.Engine, database.Path)
                );
            yield return (copiedAt, outcome.Logged) switch
            {
                (null, _) => new(database with { Consistency = plain }, failure, lacksData),
                ({ } until, { } logged) => new(
                    database with
                    {
                        CopiedAt = logged.CopiedAt,
                        Logged = new(until, database.Member is null ? null : logged.Replay),
                    },
                    null
                ),
                _ => new(database with { CopiedAt = copiedAt == result.Fresh!.Moment ? null : copiedAt }, null),
            };
        }
    }

    private static IEnumerable<DatabaseCopy> OfFiles(CopyResult result, List<SnapshotDatabase> running)
    {
        foreach (var found in result.Scan.Databases.Where(found => !running.Exists(found.BelongsTo)))
        {
            var hasChanged = result.Scan.HasChanged(found.Engine, found.Path);
            // The files in the directory of a server are those of the first pass.
            var plain =
                hasChanged && FileScan.HasPrefix(found.Path, result.Wanted.Owned)
                    ? Consistency.Changed
                    : Plain(result, hasChanged);
            var database = new SnapshotDatabase(found.Engine.Name, found.Path, plain)
            {
                Version = found.Version,
                Identity = found.Identity,
            };
            yield return result.FileCopies.TryGetValue(found.Path, out var copiedAt)
                ? new(database with { Consistency = Consistency.Database, CopiedAt = copiedAt }, null)
                : new(database, result.FileCopyFailures.GetValueOrDefault(found.Path));
        }
    }

    private static Consistency OfVolume(Consistency files, List<Consistency> databases)
    {
        if (files == Consistency.Changed || databases.Contains(Consistency.Changed))
        {
            return Consistency.Changed;
        }

        return databases.Contains(Consistency.Database) ? Consistency.Database : files;
    }

    private static Consistency Plain(CopyResult result, bool hasChanged) =>
        result switch
        {
            { HasHook: true } => Consistency.Hook,
            { IsPaused: true } => Consistency.Paused,
            _ when !hasChanged => Consistency.Unchanged,
            _ => result.IsConverged ? Consistency.Converged : Consistency.Changed,
        };

    private static SourceUnavailableException OfDatabases(CopyResult result, List<DatabaseCopy> torn)
    {
        var (first, failure, lacksData) = torn[0];
        var which = $"{first}{(torn.Count > 1 ? $" (and {torn.Count - 1} more)" : "")}";
        return lacksData
            ? Problem(result, $"{which} may have data that its files on the volume lack", failure)
            : Problem(
                result,
                $"{which} may be unusable, because its files changed while they were copied",
                result.PauseFailure ?? failure ?? result.MomentFailure
            );
    }

    private static SourceUnavailableException? FallbackOf(List<DatabaseCopy> running) =>
        running.Find(copy =>
            copy is { Database: { Consistency: Consistency.Converged, PartOf: null }, Failure: not null }
        )
            is { Failure: { } why } first
            ? new($"{first.Database} is consistent only because its files came to rest: {why.Message}", why.Hint)
            : null;

    // An incomplete snapshot has a warning already.
    private static SourceUnavailableException? OfOtherFiles(CopyResult result, Consistency files)
    {
        if (files == Consistency.Changed && !result.Fresh!.IsIncomplete)
        {
            return Problem(result, "its files are not of one moment", result.MomentFailure);
        }

        if (!result.HasHook && result.Scan.Changed?.Any(result.Wanted.IsForeign) == true)
        {
            return Problem(
                result,
                "its files are not of one moment",
                new SourceUnavailableException(
                    "another program writes into the data directory of its database",
                    "move those files beside that directory"
                )
            );
        }

        return result.MomentFailure is not null && (result.Wanted.SharesMoment || result.FileCopies.Count > 0)
            ? Problem(
                result,
                "its files are not of the same moment as the rest of its application",
                result.MomentFailure
            )
            : null;
    }

    private static SourceUnavailableException Problem(CopyResult result, string what, DrException? why)
    {
        var accept = $"to accept such backups, add {Setting("acknowledgeInconsistent", result.Wanted)}";
        var hint = why switch
        {
            null => $"find the process that writes to the volume, or use a hook; {accept}",
            HostException => "check that its node can be reached, then run the backup again",
            _ => $"{why.Hint}; {accept}",
        };
        return new(why is null ? what : $"{what}: {why.Message}", hint);
    }

    /// <param name="Failure">Of its own mechanism.</param>
    private sealed record DatabaseCopy(SnapshotDatabase Database, DrException? Failure, bool LacksData = false);
}

/// <param name="CopiedAt">Its own copy has all that was committed before this time; null if it has no such copy.</param>
/// <param name="Failure">Why it has none; null if it needs none.</param>
internal sealed record ServerOutcome(DatabaseServer Server, DateTimeOffset? CopiedAt, DrException? Failure)
{
    /// <summary>Null unless that copy relies on its log.</summary>
    public LoggedCopy? Logged { get; init; }
}
