using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Modules.Browsing;
using Dr.Modules.Sandboxes;
using Dr.Modules.Sources;
using Dr.Segments;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Proving;
using Dr.Sources.Volumes.Recovery;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Browsing;

/// <summary>Finds the database that the user has named, with the backup and the log that take it to the requested moment.</summary>
internal sealed class DatabaseChoice(EngineCatalog engines, PointRepositories repositories, DatabaseRequest request)
{
    private const int MaxNamed = 10;

    private readonly VolumesFacts _facts = VolumesFacts.Of(request.Source.Point.Manifest);
    private readonly Sandbox _sandbox = request.Context.Sandbox;

    /// <returns>With the snapshots that have its directories.</returns>
    public async Task<(StoredDatabase Database, VolumesFacts Facts)> ChooseAsync(CancellationToken cancellationToken)
    {
        var snapshots = _facts
            .Snapshots.Where(snapshot => snapshot.Application() == ClaimName.Of(request.Name).Namespace)
            .ToList();
        var all = await new DatabaseListing(repositories, engines, _sandbox.Folder).ReadAsync(
            new(snapshots, 0),
            new([]),
            cancellationToken
        );
        all = await all.ToAsyncEnumerable()
            .Where(database => database.Engine.Client is not null)
            .Select(IdentifyAsync)
            .ToListAsync(cancellationToken);
        var groups = DatabaseGroups.Of(
            all.Select(database => database.Snapshot with { Databases = [database.Database] })
        );
        var chosen = RequireOne([.. all.Where(IsNamed).Select(FirstMemberOf).Distinct()]);

        var planner = new LogPlanner(request.Source, _sandbox.Folder, _sandbox.Clock, isRebuild: false);
        PlannedLog? log = null;
        if (chosen.Engine.Log is not null && GroupOf(chosen) is { } members)
        {
            (var first, log) = await planner.PlanAsync(members, cancellationToken);
            chosen = chosen with
            {
                Snapshot = first.Snapshot,
                Database = first.Database,
                Log = log?.Replay is { } replay ? new(StoredLogs.Of(request.Source, _sandbox.Folder), replay) : null,
            };
        }

        Report(chosen, log);
        return (
            chosen,
            new(snapshots.ConvertAll(snapshot => planner.Replaced.GetValueOrDefault(snapshot.Name, snapshot)), 0)
        );

        List<StoredServer>? GroupOf(StoredDatabase database) =>
            groups.Find(group => group.Exists(server => IsSame(server, database)));

        StoredDatabase FirstMemberOf(StoredDatabase database) =>
            GroupOf(database) is [var first, ..] ? all.First(other => IsSame(first, other)) : database;
    }

    private static bool IsSame(StoredServer server, StoredDatabase database) =>
        server.Snapshot.Name == database.Snapshot.Name && server.Database.Path == database.Database.Path;

    private static string Names(IEnumerable<string> names) => string.Join(", ", names.Take(MaxNamed));

    private bool IsNamed(StoredDatabase database) =>
        request.Name == database.Name
        || PointItem.IsBelow($"{database.Snapshot.Name}/{database.Database.Path}", request.Name, '/');

    // A server that was stopped during the backup has its role and its log only in its files.
    private async ValueTask<StoredDatabase> IdentifyAsync(StoredDatabase stored, CancellationToken cancellationToken)
    {
        if (stored is not { Database.Member: null, Engine.Recovery: { } recovery })
        {
            return stored;
        }

        var data = new StoredDirectory(await repositories.OpenAsync(stored.Snapshot), stored.Snapshot, stored.Database);
        return stored with
        {
            Database = stored.Database with { Member = await recovery.IdentifyAsync(data, cancellationToken) },
        };
    }

    private StoredDatabase RequireOne(List<StoredDatabase> named)
    {
        var known = StoredDatabase
            .Of(_facts, engines)
            .Where(database => database.Engine.Client is not null)
            .Select(database => database.Name);
        return named switch
        {
            [var only] => only,
            [] => throw new DrException(
                ErrorCode.Usage,
                $"point {request.Source.Origin} has no SQL database on a volume of '{request.Name}'",
                Spelling.NearestNames(request.Name, known) is [_, ..] nearest
                    ? $"the nearest names are {Names(nearest)}"
                    : "`dr-restore status -n NAMESPACE` lists the databases of an application"
            ),
            _ => throw new DrException(
                ErrorCode.Usage,
                $"'{request.Name}' has {named.Count} databases",
                $"name one of them: {Names(named.Select(database => database.Name))}"
            ),
        };
    }

    private void Report(StoredDatabase database, PlannedLog? log)
    {
        var snapshot = database.Snapshot;
        var moment = RestoreMoment.Text(
            log?.Reached ?? database.Database.CopiedAt ?? snapshot.Moment ?? snapshot.CapturedAt
        );
        request.Note(
            $"restoring a copy of {database.Name} as of {moment}: {database.Row.Database}, {HumanText.Size(database.Bytes ?? 0)}"
        );
        var requested = request.Source.Request.Moments.GetValueOrDefault(VolumesFacts.Source);
        if ((log is null ? requested?.Of(snapshot.Name).Shortfall : log.Shortfall) is { } shortfall)
        {
            request.Warn($"{database.Name} is older than requested, as of {moment}: {shortfall}");
        }

        // The log makes up for a backup that has failed, and the engine's own copy does not depend on the other files.
        var relevant = snapshot with
        {
            Databases = null,
            IsStale = snapshot.IsStale && log is null,
            IsPending = snapshot.IsPending && log is null,
            Inconsistency = database.Database.Consistency == Consistency.Database ? null : snapshot.Inconsistency,
        };
        foreach (var doubt in SnapshotDoubts.Of(relevant))
        {
            request.Warn(doubt);
        }
    }
}
