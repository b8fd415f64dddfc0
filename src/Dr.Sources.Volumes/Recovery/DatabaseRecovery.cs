using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Segments;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Recovers the databases on volumes that belong together, between staging and placing. It can be killed at any moment, and repeated.</summary>
/// <param name="volumes">Those that are staged, by their names in the point.</param>
internal sealed class DatabaseRecovery(
    EngineCatalog engines,
    RestoreSource.FromPoint source,
    StepContext context,
    IReadOnlyDictionary<string, StagedVolume> volumes,
    TimeProvider clock
)
{
    private readonly Dictionary<string, StagedPaths> _paths = [];
    private readonly Dictionary<string, string> _states = [];

    /// <summary>By database: why it is restored as it is.</summary>
    private readonly Dictionary<string, string> _failures = [];

    /// <summary>Null if the volumes get whole copies, whose logs are read only for the replay.</summary>
    public PrefetchedLogs? Prefetched { get; init; }

    private bool IsInPlace =>
        volumes.Values.Any(volume => context.Plan.RequiredVolumes.IsInPlace(volume.Files.Snapshot));

    /// <summary>Saves what a recovery needs to know of the present files. Call it before they are changed in place.</summary>
    public async Task NoteReplacedAsync(CancellationToken cancellationToken)
    {
        var servers =
            from database in context.Plan.RequiredVolumes.Databases
            from server in database.Servers
            where server.Volumes.All(volumes.ContainsKey) && !File.Exists(NoteOf(server))
            select (Recovery: RecoveryOf(database), Server: server);
        foreach (var (recovery, server) in servers)
        {
            await (_paths.Count == 0 ? ReadStatesAsync(cancellationToken) : Task.CompletedTask);
            var staged = new StagedServer(server, volumes[server.Name].Node, _paths);
            await RunRecord.SaveAsync(
                NoteOf(server),
                await recovery.ReadReplacedAsync(staged, cancellationToken),
                clock
            );
        }
    }

    /// <param name="placed">Further volumes, which an earlier attempt has put in place.</param>
    /// <exception cref="DrException">A node or the store has failed.</exception>
    public async Task<IReadOnlyList<RecoveryResult>> RunAsync(
        IReadOnlyList<string> placed,
        CancellationToken cancellationToken
    )
    {
        var databases = context
            .Plan.RequiredVolumes.Databases.Where(database =>
                database.Volumes.Intersect([.. volumes.Keys, .. placed]).Any()
            )
            .ToList();
        if (databases.Count == 0)
        {
            return [];
        }

        var file = Path.Combine(context.Folder, $"{HelperPod.NameOf("recovered-", databases[0].Name)}.json");
        await ReadStatesAsync(cancellationToken);
        var isPrepared =
            context.Ended.ContainsKey(StoringSteps.Prefill)
            && context.Step.Id == VolumesSteps.Fill
            && File.Exists(file)
            && _states.Values.All(state => state == VolumeScripts.Recovered);
        if (placed.Count > 0 || isPrepared || _states.ContainsValue(VolumeScripts.Placed))
        {
            return await RecallAsync(databases, file, cancellationToken);
        }

        // A finished recovery is repeated too, because the old database may have run since, and have taken its timeline.
        List<RecoveryResult>? results;
        do
        {
            await StageAgainAsync(cancellationToken);
        } while ((results = await TryAllAsync(databases, cancellationToken)) is null);

        foreach (var volume in volumes.Values)
        {
            await volume.Files.FinishRecoveryAsync(volume.Node.Host, cancellationToken);
        }

        await RunRecord.SaveAsync(file, results, clock);
        return results;
    }

    private async Task<IReadOnlyList<RecoveryResult>> RecallAsync(
        List<PlannedDatabase> databases,
        string file,
        CancellationToken cancellationToken
    )
    {
        // A run that another machine has started has only its journal.
        var saved =
            await RunRecord.LoadAsync<List<RecoveryResult>>(file, cancellationToken)
            ?? RecoveryResults.In(context.Before);
        var isWhole = !_states.ContainsValue(VolumeScripts.Staged);
        return databases.ConvertAll(database =>
            saved.FirstOrDefault(result => isWhole && result.Name == database.Name)
            ?? Failed(database, "an earlier attempt has put some of its volumes in place")
        );
    }

    /// <returns>Null after a failure, which may have left changes in the volumes of the other databases too.</returns>
    private async Task<List<RecoveryResult>?> TryAllAsync(
        List<PlannedDatabase> databases,
        CancellationToken cancellationToken
    )
    {
        var results = new List<RecoveryResult>();
        foreach (var database in databases)
        {
            try
            {
                results.Add(
                    _failures.TryGetValue(database.Name, out var reason)
                        ? Failed(database, reason)
                        : await RecoverAsync(database, cancellationToken)
                );
            }
            catch (RecoveryException exception) when (database.Log is { Replay: not null, IsOptional: false } log)
            {
                throw new DrException(
                    ErrorCode.Failed,
                    $"cannot recover {database.Name} to {RestoreMoment.Text(log.Reached)}: {exception.Message}",
                    $"{(IsInPlace ? "the store has its former files" : "its volumes have not been replaced")}; fix the cause, or restore an earlier moment, or a point without --at"
                );
            }
            catch (Exception exception)
                when (exception is RecoveryException
                    || (exception is IntegrityException && database.Log?.IsOptional == true)
                )
            {
                _failures[database.Name] = exception.Message;
                await ReadStatesAsync(cancellationToken);
                return null;
            }
        }

        return results;
    }

    private async Task<RecoveryResult> RecoverAsync(PlannedDatabase database, CancellationToken cancellationToken)
    {
        var findings = new DatabaseFindings(context.Plan, database);
        var left = database.Volumes.Except(volumes.Keys).ToList();
        var staged = database.Servers.Where(server => server.Volumes.All(volumes.ContainsKey)).ToList();
        List<Finding> incomplete = left.Count == 0 ? [] : [findings.LeftOut(left)];
        if (database.NewerMember is { } newer)
        {
            incomplete.Add(findings.Outdated(newer));
        }

        if (!staged.Contains(database.First) || database.NewerMember is not null)
        {
            return new(
                database.Name,
                RecoveryResult.AsStored,
                [.. incomplete, .. findings.OfTraits(RecoveryOf(database), null)]
            );
        }

        if (database.First.Database.Consistency is Consistency.Changed or Consistency.Hook)
        {
            throw new RecoveryException("it was copied file by file while it could write");
        }

        context.Report($"recovering {database.Engine} at {database.Name}");
        var servers = await Task.WhenAll(staged.Select(server => ServerOfAsync(server, cancellationToken)));
        var log = database.Log?.Replay is { } replay
            ? new LogInput(StoredLogs.Of(source, context.Folder), replay)
            {
                Tap = volumes[database.First.Name].Node.Reads,
                Prefetched = Prefetched,
            }
            : null;
        var recovered = await RecoveryOf(database)
            .RecoverAsync(new(database, servers[0], servers[1..], clock.GetUtcNow()) { Log = log }, cancellationToken);
        return new(
            database.Name,
            recovered.Summary,
            [
                .. incomplete,
                .. recovered.Steps.Select(findings.Needs),
                .. findings.OfOtherMembers(),
                .. findings.OfTraits(RecoveryOf(database), recovered),
            ]
        )
        {
            Timeline = recovered.Timeline,
            Doubt = recovered.Doubt,
        };
    }

    private string NoteOf(PlannedServer server) =>
        Path.Combine(context.Folder, $"{HelperPod.NameOf("replaced-", $"{server.Name}:{server.Database.Path}")}.json");

    private async Task<StagedServer> ServerOfAsync(PlannedServer server, CancellationToken cancellationToken) =>
        server.Volumes.DistinctBy(name => volumes[name].Node.Host.Name).Count() == 1
            ? new(server, volumes[server.Name].Node, _paths)
            {
                Replaced = await RunRecord.LoadAsync<string>(NoteOf(server), cancellationToken),
            }
            : throw new RecoveryException($"{string.Join(" and ", server.Volumes)} were restored on different nodes");

    private RecoveryResult Failed(PlannedDatabase database, string reason)
    {
        var findings = new DatabaseFindings(context.Plan, database);

        // The reason may quote its server, and the evidence of a drill is not encrypted.
        const string Summary = "has the files of the point, but was not recovered";
        var step = new ManualStep($"{Summary}: {reason}", RecoveryOf(database).DescribeManualRecovery(database));
        return new(
            database.Name,
            RecoveryResult.AsStored,
            [
                findings.Needs(step) with
                {
                    Unsealed = findings.Needs(new(Summary, RecoveryOf(database).DescribeManualRecovery(database))),
                },
                .. findings.OfTraits(RecoveryOf(database), null),
            ]
        );
    }

    private IServerRecovery RecoveryOf(PlannedDatabase database) => engines.Named(database.Engine).Recovery!;

    private async Task ReadStatesAsync(CancellationToken cancellationToken)
    {
        foreach (var (name, volume) in volumes)
        {
            (_states[name], _paths[name]) = await volume.Files.ReadRecoveryAsync(volume.Node.Host, cancellationToken);
        }
    }

    private async Task StageAgainAsync(CancellationToken cancellationToken)
    {
        var changed = volumes
            .Where(pair => _states[pair.Key] != VolumeScripts.Staged)
            .Select(pair => pair.Value)
            .ToList();
        foreach (var volume in changed)
        {
            await volume.Files.DiscardRecoveryAsync(volume.Node.Host, cancellationToken);
        }

        await Task.WhenAll(
            changed.Select(volume => volume.Files.StageAsync(volume.Node, keep: false, new(), cancellationToken))
        );
    }
}

internal sealed record StagedVolume(NodeRestic Node, NodeVolume Files);
