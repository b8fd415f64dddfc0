using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Ends a restore by waiting until each database that has pods serves.</summary>
internal sealed class DatabasesAction(VolumeTools tools, EngineCatalog engines, TargetApi api) : IStepAction
{
    // sshd allows ten sessions on one connection, and the members of a database are queried together.
    private const int DatabasesAtOnce = 2;

    private static readonly TimeSpan s_defaultWait = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(3);

    public string Name => VolumesSteps.Databases;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var finished = context.Facts<VolumesObservation>(VolumesSteps.Finish);
        var restored = finished.Consistency!.Select(volume => volume.Name).ToHashSet();
        var databases = Choose(context, restored);
        if (api.IsKnown)
        {
            using var client = await api.ConnectAsync(cancellationToken);
            await VerifyAsync(context, client, databases, restored, cancellationToken);
        }
        else
        {
            databases.ForEach(database => database.Skip("the inventory has no volumes.kubeconfig"));
        }

        var observed = databases.ConvertAll(database => database.Observation);
        return StepOutcome.With(
            $"{observed.Count(database => database.IsServing == true)} serving, {observed.Count(database => database.IsServing is null)} not queried",
            new DatabaseObservations(observed),
            [.. databases.SelectMany(database => database.Findings)]
        );
    }

    /// <summary>Those that have their files, from the point or from surviving storage.</summary>
    private List<DatabaseVerification> Choose(StepContext context, HashSet<string> restored)
    {
        var kept = context
            .Ended.Values.SelectMany(outcome => outcome.Findings)
            .Where(VolumeItems.IsSurvival)
            .Select(finding => finding.Subject);
        var results = new[] { VolumesSteps.Recover, VolumesSteps.Patch, VolumesSteps.Fill }
            .SelectMany(step => RecoveryResults.In(context.Ended.GetValueOrDefault(step)))
            .ToList();
        return
        [
            .. from database in context.Plan.RequiredVolumes.Databases
            where database.Volumes.Intersect(restored.Concat(kept)).Any()
            let result = results.Find(result => result.Name == database.Name)
            select new DatabaseVerification(engines.Named(database.Engine).Recovery!, context.Plan, database, result),
        ];
    }

    private async Task VerifyAsync(
        StepContext context,
        ApiClient client,
        List<DatabaseVerification> databases,
        HashSet<string> restored,
        CancellationToken cancellationToken
    )
    {
        foreach (var database in databases)
        {
            await database.ResetStateAsync(client, await ReadServersAsync(), restored, cancellationToken);
        }

        var limit = context.Plan.Inventory.RequiredVolumes.Wait ?? s_defaultWait;
        if (limit == TimeSpan.Zero)
        {
            databases.ForEach(database => database.Skip("the time to wait is 0"));
            return;
        }

        var poll = new Poll(tools.Clock, limit, s_pause) { Progress = context.Report };
        do
        {
            var servers = await ReadServersAsync();
            foreach (var chunk in databases.Where(database => !database.IsFinished).Chunk(DatabasesAtOnce))
            {
                await Task.WhenAll(chunk.Select(database => database.QueryAsync(client, servers, cancellationToken)));
            }

            if (databases.Find(database => !database.IsFinished) is not { } waiting)
            {
                return;
            }

            poll.Report($"{waiting.Name}: {waiting.Problem}");
        } while (await poll.NextAsync(cancellationToken));

        async Task<RunningServers> ReadServersAsync()
        {
            var cluster = await ClusterStorage.ReadAsync(client, needsNodes: true, cancellationToken);
            return new(engines, new TargetNodes(tools, context.Plan.Inventory, cluster, cancellationToken), cluster);
        }
    }
}

internal sealed record DatabaseObservations(IReadOnlyList<DatabaseObservation> Databases);
