using Dr.Errors;
using Dr.Infrastructure.Confinement;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Sandboxes;
using Dr.Node.Files;
using Dr.Proofs;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Proving;

/// <summary>Restores one database with all its directories into the sandbox, lets its engine check it, and removes it.</summary>
internal sealed class DatabaseTrial(
    PointRepositories repositories,
    VolumesFacts facts,
    Sandbox sandbox,
    EngineCatalog engines,
    EnginePrograms programs,
    FileBatches? batches = null
)
{
    private const string LogFile = "replay";

    private readonly OwnPrograms _own = new(repositories, sandbox);

    /// <summary>Takes the place of the engine's check; null for that check.</summary>
    public Func<RestoredDatabase, CancellationToken, Task<EngineVerdict>>? Use { get; init; }

    /// <summary>Of fetching and replaying the last log.</summary>
    public TimeSpan ReplayTime { get; private set; }

    /// <returns>The database as its restored files have shown it, and null for the verdict if they are not a database.</returns>
    /// <exception cref="DrException">The store failed, or its data is damaged.</exception>
    public async Task<(StoredDatabase Database, EngineVerdict? Verdict)> RunAsync(
        StoredDatabase stored,
        bool isGuess,
        CancellationToken cancellationToken
    )
    {
        if (batches is not null && await batches.FindPassedAsync(stored, cancellationToken) is { } passed)
        {
            return (stored, passed);
        }

        if (isGuess || CheckPrograms.WhyNotOwn(stored.Database) is not null)
        {
            return await RunAsync(stored, isGuess, own: null, cancellationToken);
        }

        var installed = (await programs.FindAsync(stored.Engine, stored.Database.Version, cancellationToken))!;
        var own = await _own.RestoreAsync(stored, cancellationToken);
        var verdict = own.Programs is null
            ? EngineVerdict.NotChecked(own.Reason, installed.Hint, own.Detail)
            : (await RunAsync(stored, isGuess, own.Programs, cancellationToken)).Verdict!;

        // This machine may have what the image lacks, such as an extension that the pod mounts.
        return verdict.State == SourceProofState.OnlyRead && installed.Programs is not null
            ? await RunAsync(stored, isGuess, own: null, cancellationToken)
            : (stored, verdict);
    }

    /// <param name="own">Null to use the programs of this machine.</param>
    private async Task<(StoredDatabase Database, EngineVerdict? Verdict)> RunAsync(
        StoredDatabase stored,
        bool isGuess,
        CheckPrograms? own,
        CancellationToken cancellationToken
    )
    {
        var folder = sandbox.NewFolder($"volume-database{Sandbox.Untrusted}");
        try
        {
            var restored = await RestoreAsync(stored, folder, cancellationToken);
            if (!restored.Succeeded)
            {
                return (stored, NotRestored(ResticOutput.Reason(restored)));
            }

            if (stored.Log is { } log)
            {
                await using var file = File.Create(Path.Combine(folder, LogFile));
                var startedAt = sandbox.Clock.GetTimestamp();
                await log.WriteAsync(file, cancellationToken);
                ReplayTime = sandbox.Clock.GetElapsedTime(startedAt);
            }

            var parts = PartsOf(stored).Select(part => part.Name);
            var prepared = await RestoredFiles.PrepareAsync(sandbox.Host, folder, parts, cancellationToken);
            if (!prepared.Succeeded)
            {
                return (stored, NotRestored(prepared.LastLine));
            }

            if ((isGuess ? Confirm(stored, folder, cancellationToken) : stored) is not { } confirmed)
            {
                return (stored, null);
            }

            var links = prepared.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
            var obstacle = await FindObstacleAsync(confirmed, cancellationToken);
            return (confirmed, obstacle ?? await CheckAsync(confirmed, folder, links, own, cancellationToken));
        }
        finally
        {
            await RestoredFiles.RemoveAsync(sandbox.Host, folder);
        }
    }

    /// <summary>Why this machine cannot check it; null if it may.</summary>
    public async Task<EngineVerdict?> FindObstacleAsync(StoredDatabase stored, CancellationToken cancellationToken)
    {
        if (await programs.FindAsync(stored.Engine, stored.Database.Version, cancellationToken) is not { } server)
        {
            var lacksVersion = stored is { Engine.Check: not null, Database.Version: null };
            return EngineVerdict.NotChecked(
                lacksVersion
                    ? "its files do not show the version of its server"
                    : $"Dr has no check for {stored.Row.Database}",
                "restore its claim under another name from time to time, and check it with its own tools"
            );
        }

        if (server.Programs is null && CheckPrograms.WhyNotOwn(stored.Database) is { } why)
        {
            return EngineVerdict.NotChecked($"{server.Name} is not on this machine, and {why}", server.Hint);
        }

        if (stored.Places.Any(place => place.Path.Contains('\uFFFD')))
        {
            return EngineVerdict.NotChecked("its path is not valid UTF-8", "rename it");
        }

        var claims = stored.Places.Select(place => place.Claim);
        if (claims.FirstOrDefault(claim => Find(claim)?.IsStale != stored.Snapshot.IsStale) is { } other)
        {
            return new EngineVerdict(
                SourceProofState.Abnormal,
                $"its claim {other} is missing in this point, or is of another backup",
                Hint: "fix the findings of the backup, then run it again"
            );
        }

        return null;
    }

    private VolumeSnapshot? Find(string claim) => facts.Snapshots.FirstOrDefault(snapshot => snapshot.Name == claim);

    private static IReadOnlyList<DatabasePart> PartsOf(StoredDatabase stored) =>
        stored.Engine.Check?.PartsOf(stored.Database) ?? [];

    /// <summary>Restores it into <c>data</c>, and its other directories into 1, 2, and so on.</summary>
    /// <returns>The result of restic: the first that has failed, or else the last.</returns>
    private async Task<HostResult> RestoreAsync(
        StoredDatabase stored,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var path = stored.Database.Path;
        var result = stored.Engine.IsFile
            ? await RestoreAsync(
                stored.Snapshot,
                FileSamples.DirectoryOf(path),
                stored.Engine.PathsOf(Path.GetFileName(path)),
                "data"
            )
            : await RestoreAsync(stored.Snapshot, path, [], "data");
        foreach (var (index, part) in PartsOf(stored).Index())
        {
            if (result.Succeeded)
            {
                result = await RestoreAsync(Find(part.Claim)!, part.Path, [], $"{index + 1}");
            }
        }

        return result;

        async Task<HostResult> RestoreAsync(
            VolumeSnapshot snapshot,
            string directory,
            IEnumerable<string> files,
            string name
        )
        {
            var restic = await repositories.OpenAsync(snapshot);
            var target = Path.Combine(folder, name);
            return await RestoredFiles.RestoreAsync(restic, snapshot, directory, files, target, cancellationToken);
        }
    }

    private static EngineVerdict NotRestored(string why) =>
        EngineVerdict.NotChecked(
            "its files could not be restored on this machine",
            "check the free space of the sandbox, then prove the point again",
            why
        );

    /// <returns>A guessed database with the version that its restored files show; null if they are not such a database.</returns>
    private StoredDatabase? Confirm(StoredDatabase guess, string folder, CancellationToken cancellationToken)
    {
        var path = guess.Engine.IsFile ? Path.GetFileName(guess.Database.Path) : "";
        var samples = FileListing.Search(Path.Combine(folder, "data"), engines.Search, cancellationToken);
        var found = engines.Recognize(samples).Find(found => found.Path == path && found.Engine == guess.Engine);
        return found is null ? null : guess with { Database = guess.Database with { Version = found.Version } };
    }

    /// <param name="links">Those that the data directory had.</param>
    private async Task<EngineVerdict> CheckAsync(
        StoredDatabase stored,
        string folder,
        string[] links,
        CheckPrograms? own,
        CancellationToken cancellationToken
    )
    {
        var database = stored.Database;

        // An engine may create a file that is missing, and find nothing wrong with it.
        if (stored.Engine.IsFile && !File.Exists(Path.Combine(folder, "data", Path.GetFileName(database.Path))))
        {
            return new EngineVerdict(
                SourceProofState.Abnormal,
                "its file is not in the snapshot",
                Hint: "run the backup again"
            );
        }

        // Only a copy by the engine's own method is known to have all its files where Dr has put them.
        var mayLackFiles = database.Consistency != Consistency.Database;
        if (mayLackFiles && FindElsewhere(stored, folder, links) is { } elsewhere)
        {
            return EngineVerdict.Scattered($"{elsewhere} is a link, or is empty");
        }

        var server = own ?? (await programs.FindAsync(stored.Engine, database.Version, cancellationToken))!.Programs!;
        var restored = new RestoredDatabase(
            database,
            new ConfinedFolder(folder, server.Confined, sandbox.Clock),
            server,
            sandbox.Clock
        );
        var startedAt = sandbox.Clock.GetTimestamp();
        if (
            stored.Log is { } log
            && await stored.Engine.Log!.ReplayAsync(restored, log.Replay, LogFile, cancellationToken)
                is { State: not SourceProofState.Compared } failure
        )
        {
            return failure;
        }

        ReplayTime += sandbox.Clock.GetElapsedTime(startedAt);
        var verdict = await (Use ?? stored.Engine.Check!.RunAsync)(restored, cancellationToken);
        var lacksParts = PartsOf(stored).Count < database.Parts?.Count;
        return verdict.State == SourceProofState.Failed && mayLackFiles && lacksParts
            ? EngineVerdict.Scattered(verdict.Detail)
            : verdict;
    }

    private static string? FindElsewhere(StoredDatabase stored, string folder, string[] links)
    {
        // Configuration files, certificates and sockets have a dot in their names.
        var ofData = links.Where(name => name.Contains('/') || !name.Contains('.'));
        var elsewhere = stored.Engine.Check!.FindElsewhere(Path.Combine(folder, "data"), ofData);
        return elsewhere.Except(PartsOf(stored).Select(part => part.Name)).FirstOrDefault();
    }
}
