using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;
using Dr.Stores;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>The volumes part of a restore: into a cluster that the run rebuilds, into a running one, or as a sample in a proof.</summary>
internal sealed class VolumesRestore(VolumeTools tools, EngineCatalog engines, RestoreSetup setup) : IRestorePart
{
    public string Name => VolumesFacts.Source;

    public async Task<RestoreSource> OpenAsync(
        Inventory inventory,
        RestoreSource source,
        CancellationToken cancellationToken
    ) =>
        inventory.Rollback?.Undoes is { } run
            ? await StoredPresent.OpenAsync(
                tools,
                setup.RunsFolder,
                run,
                (RestoreSource.FromPoint)source,
                cancellationToken
            )
            : source;

    public async Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (source is not RestoreSource.FromPoint point || VolumesFacts.Of(point.Point.Manifest).Volumes > 0)
            {
                await tools.RequireAsync(cancellationToken);
            }

            return new PreflightReport([]);
        }
        catch (DrException exception)
        {
            return new PreflightReport([Finding.Of(Severity.Critical, Codes.Volumes.NoRestic, "restic", exception)]);
        }
    }

    public async Task<RestorePlan> PlanAsync(
        RestorePlan plan,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        var inventory = plan.Inventory;
        var point = (RestoreSource.FromPoint)source;
        var kind = plan.KindOfVolumes();
        if (kind == VolumesKind.Sample)
        {
            return plan.With([], [VolumesSteps.Proving]);
        }

        if (plan.Kind.IsIsolated && inventory.RequiredVolumes.Kubeconfig is not null)
        {
            throw new DrException(
                ErrorCode.Usage,
                "will not use volumes.kubeconfig in a rehearsal: it may lead to the real cluster",
                "remove volumes.kubeconfig from the inventory"
            );
        }

        var captured = VolumesFacts.Of(point.Point.Manifest).Snapshots;
        (plan, var volumes) = kind switch
        {
            VolumesKind.WithClaims => await new ClaimFiles(tools, ApiOf(inventory)).PlanAsync(
                plan,
                point,
                cancellationToken
            ),
            VolumesKind.Running when Chosen() is [_, ..] snapshots => (
                plan,
                VolumesPlanner.ForRunning(
                    inventory,
                    snapshots,
                    await ApiOf(inventory).ReadClusterAsync(cancellationToken)
                )
            ),
            _ => (plan, VolumesPlanner.ForRebuild(inventory, Chosen())),
        };
        RefuseDamaged(volumes);
        plan = volumes is null
            ? plan
            : DatabaseLimits.Add(
                LogDecisions.Add(await AddCheckedAsync(plan, volumes, point, cancellationToken), point)
            );
        plan = await new OldStorage(setup, point).CheckAsync(plan, cancellationToken);
        plan = await AddStepsAsync(plan, point, cancellationToken);
        return MarkAction.AddTo(plan, ApiOf(inventory));

        IReadOnlyList<VolumeSnapshot> Chosen() => VolumeSelection.Choose(inventory.RequiredVolumes, captured);
    }

    // In a rebuild, a damaged application waits for its data, and must not keep the others from starting.
    private static void RefuseDamaged(VolumesRestorePlan? volumes)
    {
        var damaged = volumes?.Snapshots().FirstOrDefault(snapshot => snapshot.IsDamaged);
        if (damaged is not null && !volumes!.IsRebuild)
        {
            throw new IntegrityException(
                $"the newest backup of {damaged.Name} is damaged: {damaged.Doubt}",
                $"restore `latest-proven`, or an id from `dr-restore status -n {damaged.Application()}`; a point named by id is used even if its checks failed"
            );
        }
    }

    private async Task<RestorePlan> AddStepsAsync(
        RestorePlan plan,
        RestoreSource.FromPoint point,
        CancellationToken cancellationToken
    )
    {
        var inventory = plan.Inventory;
        if (inventory.Rollback is not null)
        {
            return await new VolumesRollbackPlanner(tools, engines, setup, ApiOf(plan.Inventory)).CompleteAsync(
                plan,
                point,
                cancellationToken
            );
        }

        if (plan.Volumes is { IsRebuild: true })
        {
            return await new RebuildPlanner(HostSet.Of(inventory, setup.Clock), ApiOf(inventory)).CompleteAsync(
                plan,
                cancellationToken
            );
        }

        return plan.Volumes is null
            ? plan
            : await new RunningPlanner(tools, setup, ApiOf(inventory)).CompleteAsync(plan, point, cancellationToken);
    }

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source) =>
        new VolumeActions(tools, engines, setup, plan, (RestoreSource.FromPoint)source).List();

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries)
    {
        var volumes =
            entries.FactsOf<VolumesObservation>(VolumesSteps.Finish)
            ?? entries.FactsOf<VolumesObservation>(VolumesSteps.Prove);
        var databases = entries.FactsOf<DatabaseObservations>(VolumesSteps.Databases)?.Databases;
        return SummaryAction.AddTimes(report, plan, entries) with
        {
            Volumes = volumes is null ? null : volumes with { Databases = databases ?? volumes.Databases },
        };
    }

    public IEnumerable<RestoreItem> Items(RestorePlan plan, RestoreSource source) =>
        [.. VolumeItems.Plan(plan, (RestoreSource.FromPoint)source), .. StoredPresent.Lacking(setup.RunsFolder, plan)];

    public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) => VolumeItems.Rows(plan, report);

    public PartEffect EffectOf(RestorePlan plan, RestoreReport report, IReadOnlyList<JournalEntry> entries) =>
        VolumesEffect.Of(plan, report);

    private TargetApi ApiOf(Inventory inventory) => new(inventory, setup);

    private async Task<RestorePlan> AddCheckedAsync(
        RestorePlan plan,
        VolumesRestorePlan volumes,
        RestoreSource.FromPoint point,
        CancellationToken cancellationToken
    )
    {
        var inventory = plan.Inventory;
        volumes = await new VolumeActions(tools, engines, setup, plan, point)
            .CheckOf(inventory.Rollback)
            .KeepReachableAsync(volumes, cancellationToken);
        await RequireMeansAsync(inventory, volumes, cancellationToken);
        return plan with
        {
            Volumes = await AddDatabasesAsync(plan, volumes, point, cancellationToken),
            // Any other node may be down.
            ChangedHosts =
                plan.Steps.Any(step => step.Host is not null) || plan.Parts.Contains(RestoreParts.LoadBalancer)
                    ? null
                    : [.. volumes.Targets.Select(target => target.Host).Distinct()],
        };
    }

    private async Task<VolumesRestorePlan> AddDatabasesAsync(
        RestorePlan plan,
        VolumesRestorePlan volumes,
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        var stored = source.Base ?? source;
        var listing = volumes.Destinations().Any() ? await ListAsync(stored.Catalog, cancellationToken) : null;
        var newer = (listing?.Points ?? [])
            .TakeWhile(entry => entry.Point.Id > stored.Point.Id)
            .SelectMany(entry => VolumesFacts.Of(entry.Point.Manifest).Snapshots);
        var planner = new DatabasePlanner(engines, new(tools, source, null, cancellationToken), setup, source, volumes)
        {
            LaterClaims = plan.LaterClaims,
        };
        var rates = (listing?.Points ?? [])
            .SelectMany(entry => entry.Proofs)
            .Select(proof => proof.Times?.BytesPerSecond);
        volumes = await planner.AddAsync(newer, ApiOf(plan.Inventory), cancellationToken) with
        {
            BytesPerSecond = rates.FirstOrDefault(rate => rate > 0),
        };

        // The snapshots of an undo are not those that a proof has checked.
        return listing is not null && plan.Inventory.Rollback?.Undoes is null
            ? FailedDatabases.Mark(volumes, listing, stored.Point)
            : volumes;
    }

    private static async Task<CatalogListing?> ListAsync(Catalog? catalog, CancellationToken cancellationToken)
    {
        try
        {
            return catalog is null ? null : await catalog.ListAsync(cancellationToken);
        }
        catch (StoreException)
        {
            // A point that is named by its id can be restored from a store that cannot be listed.
            return null;
        }
    }

    private async Task RequireMeansAsync(
        Inventory inventory,
        VolumesRestorePlan volumes,
        CancellationToken cancellationToken
    )
    {
        if (volumes.Fills.Count > 0 && !ApiOf(inventory).IsKnown)
        {
            throw new DrException(
                ErrorCode.Usage,
                "cannot refill volumes: the inventory does not say how to reach the API server",
                "set volumes.kubeconfig in the inventory to an administrator's kubeconfig"
            );
        }

        if (volumes.Targets.Count + volumes.Fills.Count > 0)
        {
            await tools.RequireAsync(cancellationToken);
        }
    }
}
