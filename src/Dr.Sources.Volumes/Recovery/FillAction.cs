using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;
using Dr.Sources.Volumes.Transfers;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Restores the volumes that need a helper pod, a few at a time. One that fails costs only the other claims of its database.</summary>
internal sealed class FillAction(
    VolumeTools tools,
    EngineCatalog engines,
    RestoreSource.FromPoint source,
    TargetApi api,
    VolumeTransfers transfers,
    VolumeStaging staging
) : IStepAction
{
    private const int VolumesAtOnce = 4;

    /// <summary>By storage class, for new and for existing volumes: whether the cluster has mounted one. False after a timeout.</summary>
    private readonly ConcurrentDictionary<(string Class, bool IsNew), bool> _mounts = new();

    /// <summary>For a rollback, while its application runs. The helper pods stay for the step that puts the files in place.</summary>
    public bool OnlyStages { get; init; }

    public string Name => OnlyStages ? StoringSteps.Prefill : VolumesSteps.Fill;

    public bool IsPreparation => OnlyStages;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        var volumes = context.Plan.RequiredVolumes;
        using var client = await api.ConnectAsync(cancellationToken);
        var repositories = new PointRepositories(tools, source, null, cancellationToken);
        // A password that cannot be opened must fail the step before a claim is changed.
        await Task.WhenAll(volumes.Fills.Select(fill => repositories.OpenAsync(fill.Snapshot)));
        var units = UnitsOf(client, context);
        var filled = new ConcurrentQueue<FilledVolume>();
        var failures = new ConcurrentDictionary<VolumeFill, DrException>();
        await EachAsync((unit, stop) => Task.WhenAll(unit.Claims.Select(claim => claim.PrepareAsync(stop))));

        var cluster = await ClusterStorage.ReadAsync(client, needsNodes: true, cancellationToken);
        var nodes = new TargetNodes(tools, plan.Inventory, cluster, cancellationToken);
        var placement = await PlaceAsync(client, plan, cluster, nodes, cancellationToken);
        var chosen = placement.Choose();
        var isApplication = context.Step.Action == RebuildSteps.Application;
        await EachAsync(
            async (unit, stop) =>
            {
                await unit.RunAsync(StageAsync, OnlyStages, stop);
                await (OnlyStages || isApplication ? Task.CompletedTask : ReleaseAsync(unit, stop));
            }
        );

        // Its pods start when all its claims have their files.
        if (isApplication && failures.Values.FirstOrDefault() is { } failure)
        {
            await Task.WhenAll(units.SelectMany(unit => unit.Claims).Select(claim => claim.CleanUpAsync()));
            throw failure;
        }

        await (isApplication ? EachAsync(ReleaseAsync) : Task.CompletedTask);
        var outcome = OutcomeOf(
            plan,
            new([.. filled]) { Databases = [.. units.SelectMany(unit => unit.Databases)] },
            failures
        );
        return OnlyStages
            ? StepOutcome.Of($"{HumanText.Count(units.Sum(unit => unit.Claims.Count), "volume")} staged and checked")
            : outcome;

        async Task StageAsync(ClaimFill claim)
        {
            var node = chosen.TryGetValue(claim.Fill.Claim, out var name) ? cluster.Nodes[name] : null;
            var repository = await repositories.OpenAsync(claim.Fill.Snapshot);
            await InTurnAsync(
                volumes,
                claim,
                () => claim.StageAsync(nodes, repository, node, placement.ClassOf(claim.Fill.Claim), cancellationToken),
                cancellationToken
            );
        }

        async Task ReleaseAsync(UnitFill unit, CancellationToken stop) =>
            Array.ForEach(await Task.WhenAll(unit.Claims.Select(claim => claim.ReleaseAsync(stop))), filled.Enqueue);

        Task EachAsync(Func<UnitFill, CancellationToken, Task> work) =>
            ForEachAsync(units, failures, work, cancellationToken);
    }

    private List<UnitFill> UnitsOf(ApiClient client, StepContext context)
    {
        var volumes = context.Plan.RequiredVolumes;
        return
        [
            .. from fill in volumes.Fills
            where !volumes.IsRebuild || context.Facts<BlockedClaims>(RebuildSteps.Block).Claims.Contains(fill.Claim)
            where !OnlyStages || volumes.WhyStagedLate(fill.Snapshot.Name) is null
            group new ClaimFill(client, context, fill, (staging, transfers[fill.Snapshot])) by volumes.UnitOf(
                fill.Snapshot.Name
            ) into claims
            select new UnitFill([.. claims], engines, source, staging.Logs, context, tools.Clock),
        ];
    }

    /// <summary>Works on the units that have not failed, and adds those that do.</summary>
    private static Task ForEachAsync(
        List<UnitFill> units,
        ConcurrentDictionary<VolumeFill, DrException> failures,
        Func<UnitFill, CancellationToken, Task> work,
        CancellationToken cancellationToken
    ) =>
        Parallel.ForEachAsync(
            units.FindAll(unit => !failures.ContainsKey(unit.Claims[0].Fill)),
            new ParallelOptions { MaxDegreeOfParallelism = VolumesAtOnce, CancellationToken = cancellationToken },
            async (unit, stop) =>
            {
                try
                {
                    await work(unit, stop);
                }
                catch (DrException exception)
                {
                    foreach (var claim in unit.Claims)
                    {
                        failures[claim.Fill] = exception;
                    }
                }
            }
        );

    // The run continues unless it would write workloads. Those that exist wait for their held claims.
    private static StepOutcome OutcomeOf(
        RestorePlan plan,
        FilledVolumes filled,
        IReadOnlyDictionary<VolumeFill, DrException> failures
    ) =>
        plan.KindOfVolumes() == VolumesKind.WithClaims
        && plan.RequiredVolumes.Fills.Where(failures.ContainsKey).ToList() is [var first, .. var more]
            ? throw new DrException(
                failures[first].Code,
                failures[first].Message
                    + (
                        more.Count == 0
                            ? ""
                            : $"; also not restored: {string.Join(", ", more.Select(fill => fill.Claim))}"
                    ),
                failures[first].Hint,
                failures[first]
            )
            : StepOutcome.With(
                $"{HumanText.Count(filled.Volumes.Count(volume => !volume.IsKept), "volume")} filled and checked",
                filled,
                [
                    .. failures.Select(failure => VolumeFindings.Failed(plan, failure.Key.Snapshot, failure.Value)),
                    .. filled.Volumes.SelectMany(volume => volume.OfClone),
                    .. filled.Databases.SelectMany(database => database.Findings),
                ]
            );

    private static async Task<VolumePlacement> PlaceAsync(
        ApiClient client,
        RestorePlan plan,
        ClusterStorage cluster,
        TargetNodes nodes,
        CancellationToken cancellationToken
    )
    {
        var classes = await client.ListAsync(ApiTypes.StorageClasses, item => item, cancellationToken);
        return new(plan.RequiredVolumes, plan.Inventory.RequiredVolumes, cluster, nodes.Allowed)
        {
            Classes = classes.ToDictionary(item => item.TextAt("metadata", "name")!),
            Drivers = (
                from node in await client.ListAsync(ApiTypes.CsiNodes, node => node, cancellationToken)
                from driver in node.ListAt("spec", "drivers")
                select (node.TextAt("metadata", "name")!, driver.TextAt("name"))
            ).ToHashSet(),
        };
    }

    private Task<bool> InTurnAsync(
        VolumesRestorePlan volumes,
        ClaimFill claim,
        Func<Task> stage,
        CancellationToken cancellationToken
    )
    {
        var kind = (Class: FillPlanner.ClassOf(claim.Fill.Snapshot), claim.Fill.IsNew);
        var queued = transfers[claim.Fill.Snapshot].InTurnAsync(TryAsync, cancellationToken);
        transfers.CancelReservations(volumes.Fills);
        return queued;

        async Task<bool> TryAsync()
        {
            // If a driver does not run, each of its volumes would wait in turn.
            if (!_mounts.GetValueOrDefault(kind, true))
            {
                throw new DrException(
                    ErrorCode.Failed,
                    $"cannot restore the volume {claim.Fill.Claim}: it was not tried, because the cluster did not mount another volume of {kind.Class}",
                    "check that the driver of that storage class runs"
                );
            }

            try
            {
                await stage();
                return _mounts[kind] = true;
            }
            catch (DrException exception) when (exception.InnerException is TimeoutException)
            {
                _mounts.TryAdd(kind, false);
                throw;
            }
        }
    }
}
