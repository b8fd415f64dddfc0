using Dr.Errors;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Decides how consistent a new snapshot and each of its databases is. Pure.</summary>
internal static class VolumeConsistency
{
    /// <param name="servers">Of the volume's group.</param>
    /// <param name="failures">By <see cref="DatabaseServer.Key"/>: why a server was not copied by its own mechanism.</param>
    /// <param name="paused">The volumes whose last pass ran while their pods were frozen.</param>
    public static CopyResult Record(
        CopyResult result,
        IReadOnlyList<DatabaseServer> servers,
        IReadOnlyDictionary<string, DrException> failures,
        IReadOnlyList<string> paused
    )
    {
        if (result.Fresh is not { } fresh)
        {
            return result;
        }

        var running = servers.SelectMany(server => OfServer(result, server, failures, paused)).ToList();
        var all = running.Concat(OfFiles(result, [.. running.Select(pair => pair.Database)])).ToList();
        var torn = all.FindAll(pair => pair.Database.Consistency == Consistency.Changed);
        var problem = Describe(torn, result.PauseFailure);
        return result with
        {
            Inconsistency = problem,
            Fresh = fresh with
            {
                Consistency = problem is null
                    ? OfVolume(result, all.Select(pair => pair.Database))
                    : Consistency.Changed,
                Databases = all.Count == 0 ? null : [.. all.Select(pair => pair.Database)],
                IgnoresDatabases = result.Wanted.IgnoresDatabases,
                Inconsistency = problem?.Message.Split('\n')[0],
                LastConsistentPoint = problem is null && !fresh.IsIncomplete ? null : result.Wanted.LastConsistentPoint,
            },
        };
    }

    /// <summary>Why a database that is known only by its files is copied file by file.</summary>
    public static DrException NoMechanism(DatabaseEngine engine) =>
        new SourceUnavailableException(
            engine.Server is not null ? "its server was not found on the node" : "Dr has no online backup for it",
            "list the volume under volumes.pause or volumes.hooks in dr.yaml; if its data is disposable, under volumes.ignoreDatabases"
        );

    private static IEnumerable<(SnapshotDatabase Database, DrException? Why)> OfServer(
        CopyResult result,
        DatabaseServer server,
        IReadOnlyDictionary<string, DrException> failures,
        IReadOnlyList<string> paused
    )
    {
        // Its volumes are read one after another, so it may have written to one that looks unchanged.
        var isSpread = server.Volumes.Count > 1;
        var failure = failures.GetValueOrDefault(server.Key);
        return from database in server.On(result.Name, Consistency.Database)
            let plain = isSpread && !result.HasHook && server.Volumes.Except(paused).Any()
                ? Consistency.Changed
                : Plain(result, result.Scan.HasChanged(server.Engine, database.Path))
            let known = result.Scan.Complete(database)
            select (failure is null ? known : known with { Consistency = plain }, failure);
    }

    private static IEnumerable<(SnapshotDatabase Database, DrException? Why)> OfFiles(
        CopyResult result,
        IReadOnlyList<SnapshotDatabase> running
    ) =>
        from found in result.Scan.Databases
        where !running.Any(found.BelongsTo)
        let failure = result.FileCopyFailures.GetValueOrDefault(found.Path)
        let consistency = result.NeedsFileCopy(found) && failure is null
            ? Consistency.Database
            : Plain(result, result.Scan.HasChanged(found.Engine, found.Path))
        select (
            new SnapshotDatabase(found.Engine.Name, found.Path, consistency) { Version = found.Version },
            (DrException?)(failure ?? NoMechanism(found.Engine))
        );

    private static Consistency OfVolume(CopyResult result, IEnumerable<SnapshotDatabase> databases) =>
        databases.Any(database => database.Consistency == Consistency.Database)
            ? Consistency.Database
            : Plain(result, hasChanged: !result.Scan.IsUnchanged);

    private static Consistency Plain(CopyResult result, bool hasChanged) =>
        result switch
        {
            { HasHook: true } => Consistency.Hook,
            { IsPaused: true } => Consistency.Paused,
            _ => hasChanged ? Consistency.Changed : Consistency.Unchanged,
        };

    private static SourceUnavailableException? Describe(
        List<(SnapshotDatabase Database, DrException? Why)> torn,
        DrException? pauseFailure
    )
    {
        if ((pauseFailure ?? torn.FirstOrDefault().Why) is not { } why)
        {
            return null;
        }

        var what = torn is [var (first, _), ..]
            ? $"{first}{(torn.Count > 1 ? $" (and {torn.Count - 1} more)" : "")} changed while it was copied file by file, and may be unusable"
            : "its files changed while they were copied";
        return new($"{what}: {why.Message}", why.Hint);
    }
}
