using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Runs;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Proving;

/// <summary>Checks the databases of a point one after another, within half of the proof's deadline and half of the free space.</summary>
internal sealed class DatabaseProof(
    VolumeTools tools,
    EngineCatalog engines,
    ProofContext context,
    RestoreSource.FromPoint source,
    IProgress<RunEvent> progress
)
{
    private const long Large = 1L << 30;
    private const string MoreTime = "increase clusters[].proof.deadline in dr.yaml; the databases get half of it";

    private readonly TimeProvider _clock = context.Sandbox.Clock;
    private readonly VolumesFacts _facts = VolumesFacts.Of(context.Manifest);

    // By application.
    private readonly Dictionary<string, Finding> _failures = [];

    public static string CacheIn(Sandbox sandbox) => Path.Combine(sandbox.Folder, "restic-cache");

    /// <returns>Null if a database of that size may be restored.</returns>
    public static EngineVerdict? FindLackOfSpace(Sandbox sandbox, long? bytes)
    {
        var space = new DriveInfo(sandbox.Folder).AvailableFreeSpace / 2;
        return bytes > space
            ? EngineVerdict.NotChecked(
                $"it is larger than half of the free space of the sandbox, {HumanText.Size(space)}",
                "set clusters[].proof.directory in dr.yaml to a folder on a larger disk"
            )
            : null;
    }

    /// <summary>Small ones come first, so that they are checked every night. Then the one that has waited longest. Pure.</summary>
    public static List<StoredDatabase> InTurn(IEnumerable<StoredDatabase> databases, DatabaseHistory history) =>
        [
            .. databases
                .OrderBy(database => database.Bytes >= Large)
                .ThenBy(database => history.LastTurnOf(database.Name))
                .ThenBy(database => database.Bytes),
        ];

    /// <summary>For the check that was running when the time ended. It only waits if a later turn gives it much more time. Pure.</summary>
    public static EngineVerdict TimedOut(long? bytes, TimeSpan used, TimeSpan limit, bool isAfterLarge) =>
        EngineVerdict.NotChecked(
            $"its check did not end within the {HumanText.Duration(limit)} for all databases",
            MoreTime
        ) with
        {
            IsWaiting = bytes >= Large ? isAfterLarge : used < limit / 2,
        };

    /// <param name="failed">The applications whose files cannot be read.</param>
    /// <exception cref="DrException">The store failed.</exception>
    public async Task<ProvenItems> RunAsync(IReadOnlySet<string> failed, CancellationToken cancellationToken)
    {
        if (_facts.Volumes == 0)
        {
            return new([], []);
        }

        var history = source.Catalog is { } catalog
            ? (await catalog.ListAsync(cancellationToken)).DatabaseHistory()
            : new([]);
        var repositories = new PointRepositories(tools, source, CacheIn(context.Sandbox), cancellationToken);
        var listing = new DatabaseListing(repositories, engines, context.Sandbox.Folder);
        var databases = new List<StoredDatabase>();
        foreach (
            var same in _facts.Snapshots.GroupBy(snapshot => snapshot.Application()).ExceptBy(failed, same => same.Key)
        )
        {
            try
            {
                databases.AddRange(
                    await listing.ReadAsync(_facts with { Snapshots = [.. same] }, history, cancellationToken)
                );
            }
            catch (DrException exception) when (ApplicationFailure.IsOwn(exception))
            {
                _failures.TryAdd(same.Key, ApplicationFailure.Of(same.Key, exception));
            }
        }
        var (rows, findings) = await ProveAsync(databases, repositories, history, cancellationToken);
        // A database without a row would count as deleted.
        var untried = StoredDatabase
            .Of(_facts, engines)
            .Where(database => failed.Contains(database.Snapshot.Application()) || HasFailed(database))
            .Select(database => database.Row);
        return new([.. rows.UnionBy(untried, row => row.Source)], [.. findings, .. _failures.Values]);
    }

    private bool HasFailed(StoredDatabase database) => _failures.ContainsKey(database.Snapshot.Application());

    private async Task<ProvenItems> ProveAsync(
        List<StoredDatabase> databases,
        PointRepositories repositories,
        DatabaseHistory history,
        CancellationToken cancellationToken
    )
    {
        var trial = CreateTrial(databases, repositories);
        var report = new DatabaseRows(context.Manifest, history, _clock.GetUtcNow());
        using var budget = new CancellationTokenSource(context.Options.Deadline / 2, _clock);
        var hasLargeStarted = false;
        foreach (var database in InTurn(databases, history).Where(database => !HasFailed(database)))
        {
            var isGuess = database.Snapshot.Consistency == Consistency.Unknown;
            var obstacle =
                FindLimit(database, budget.IsCancellationRequested)
                ?? (isGuess ? null : await trial.FindObstacleAsync(database, cancellationToken));
            if (obstacle is not null)
            {
                report.Add(database, obstacle, hadTurn: false);
                continue;
            }

            var started = _clock.GetTimestamp();
            try
            {
                using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, budget.Token);
                var (found, verdict) = await progress.StepAsync(
                    $"proof/database@{database.Name}",
                    $"restore and check {database.Name}",
                    () => trial.RunAsync(database, isGuess, stop.Token),
                    result => Describe(result.Verdict),
                    Phases.CheckDatabases
                );
                if (verdict is not null)
                {
                    report.Add(found, verdict, hadTurn: true);
                }
            }
            catch (Exception exception)
                when (exception is OperationCanceledException or DrException
                    && budget.IsCancellationRequested
                    && !cancellationToken.IsCancellationRequested
                )
            {
                // If another large one has used up the time, this one is the first next time.
                var verdict = TimedOut(
                    database.Bytes,
                    _clock.GetElapsedTime(started),
                    context.Options.Deadline / 2,
                    hasLargeStarted
                );
                report.Add(database, verdict, hadTurn: !hasLargeStarted);
            }
            catch (DrException exception) when (ApplicationFailure.IsOwn(exception))
            {
                var application = database.Snapshot.Application();
                _failures.TryAdd(application, ApplicationFailure.Of(application, exception));
            }

            hasLargeStarted |= database.Bytes >= Large;
        }

        return report.Items;
    }

    private DatabaseTrial CreateTrial(List<StoredDatabase> databases, PointRepositories repositories)
    {
        var programs = new EnginePrograms(context.Options, context.Programs, _clock);
        var batches = new FileBatches(
            repositories,
            context.Sandbox,
            programs,
            databases,
            context.Options.Deadline / 20
        );
        return new(repositories, _facts, context.Sandbox, engines, programs, batches);
    }

    private EngineVerdict? FindLimit(StoredDatabase database, bool isLate)
    {
        if (database.Exemption is { } exemption)
        {
            return exemption;
        }

        if (FindLackOfSpace(context.Sandbox, database.Bytes) is { } lack)
        {
            return lack;
        }

        return isLate ? EngineVerdict.NotChecked("it waits for its turn", MoreTime) with { IsWaiting = true } : null;
    }

    private static string Describe(EngineVerdict? verdict) =>
        verdict?.Reason switch
        {
            null => "not a database",
            "" => "passed",
            var reason => reason,
        };
}
