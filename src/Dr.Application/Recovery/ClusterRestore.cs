using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Measurements;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Application.Recovery;

/// <summary>
/// Restores a point or a file: preflight, plan, run and resume. All parts run concurrently in one run, with one journal and one report.
/// The calling program handles output and prompts.
/// </summary>
/// <param name="modules">Null: the built-in ones.</param>
public sealed class ClusterRestore(RestoreSetup setup, IReadOnlyList<ISourceModule>? modules = null)
{
    public IReadOnlyList<ISourceModule> Modules { get; } = modules ?? SourceModules.BuiltIn;

    public PartCatalog Catalog => field ??= new(Modules);

    private IHostMeasurer? HostMeasurer =>
        Modules.Select(module => module.CreateHostMeasurer(setup)).OfType<IHostMeasurer>().FirstOrDefault();

    private RestoreSetup SetupOfParts =>
        setup with
        {
            HostMeasurer = HostMeasurer,
            FindLogin = FindLogin,
            ImageSearches = [.. Modules.Select(module => (ImageSearch)module.FindImagesAsync)],
        };

    private IReadOnlyList<IRestorePart> AllParts =>
        field ??= [
            .. Modules.SelectMany(module => module.Parts(SetupOfParts)).OrderBy(part => Catalog[part.Name].Order),
        ];

    /// <summary>Measures what the inventory names and grades it against what is to be restored, if that is given. Changes nothing.</summary>
    /// <param name="inventory">Where to restore.</param>
    /// <param name="source">What to restore; null to check only the machines.</param>
    /// <param name="only">Which parts; empty: every part that both have.</param>
    public async Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        IReadOnlyList<string> only,
        CancellationToken cancellationToken
    )
    {
        (inventory, var names, _) = RestoreScope.Of(
            Catalog,
            source is null ? Catalog.Names : Catalog.HeldBy(source),
            inventory,
            only,
            setup.Kind.StopsOldCluster
        );
        inventory = await AuthorizeAsync(inventory, source, names, cancellationToken);
        var report = PreflightReport.Join(
            await Task.WhenAll(Parts(names).Select(part => part.PreflightAsync(inventory, source, cancellationToken)))
        );
        // A part may have measured the hosts itself, against the size of its data.
        if (report.Machines is null && UseHosts(names))
        {
            var machines = await HostMeasurer!.MeasureAsync(inventory, source, null, cancellationToken);
            report = report with
            {
                Findings = [.. report.Findings, .. Acceptance.Apply(machines.Findings, setup.Accepted)],
                Machines = machines,
            };
        }

        report = AllParts.Aggregate(report, (joined, part) => part.AddDefaults(joined));
        return setup.Kind.IsIsolated ? await RehearsedAsync(report, inventory, source, cancellationToken) : report;
    }

    /// <summary>Computes what a run would do, from the source's facts and what is found on the machines. Changes nothing.</summary>
    /// <inheritdoc cref="PreflightAsync"/>
    /// <exception cref="DrException">It cannot work: tools are missing, a schema is in the way, the file is damaged.</exception>
    public async Task<RestorePlan> PlanAsync(
        Inventory inventory,
        RestoreSource source,
        IReadOnlyList<string> only,
        CancellationToken cancellationToken
    )
    {
        var requested = Catalog.NeededBy(inventory, only);
        (inventory, var names, var left) = RestoreScope.Of(
            Catalog,
            Catalog.HeldBy(source),
            inventory,
            only,
            setup.Kind.StopsOldCluster
        );
        var plan = Begin(source.Origin, await AuthorizeAsync(inventory, source, names, cancellationToken));
        var parts = await OpenAsync(names, plan.Inventory, source, cancellationToken);
        foreach (var (part, opened) in parts)
        {
            plan = await AddAsync(part, plan, opened, names, cancellationToken);
        }

        plan = RequestedItems.Add(plan, source, Catalog, parts, requested);
        plan = plan.With(
            [
                .. MomentDecisions.Of(source, names, Modules),
                .. MomentDecisions.Unverified(source),
                .. Parts(names).SelectMany(part => part.Decide(plan)),
                .. setup.Kind.ExplainsOmissions ? left : [],
                .. OfAnother(source, inventory),
                .. Decision.OfCapture(source.Findings),
            ],
            []
        );
        return new StepEstimates(Catalog).Apply(
            PlanBarrier.Apply(RehearsalSteps.Apply(HostSteps.Apply(plan))),
            RunFolder.Past(setup.RunsFolder),
            await source.ReadDrillsAsync(setup.Clock, cancellationToken)
        );
    }

    /// <summary>Starts a run of the plan.</summary>
    /// <exception cref="DrException">A step failed; the hint says how to continue.</exception>
    public Task<RestoreReport> RunAsync(RestorePlan plan, RestoreSource source, CancellationToken cancellationToken) =>
        ExecuteAsync(plan, RunFolder.Create(setup.RunsFolder, plan), source, cancellationToken);

    /// <summary>Takes over a run that another machine started, unless this machine already has it.</summary>
    /// <param name="inventory">The run's inventory. Local file paths and the readiness checks of services may differ.</param>
    /// <exception cref="LeaseHeldException">The other machine is still running it.</exception>
    /// <exception cref="DrException">No host has a copy of it, or the inventory is not the run's own (<see cref="ErrorCode.Usage"/>).</exception>
    public Task TakeOverAsync(RunId run, Inventory inventory, CancellationToken cancellationToken)
    {
        if (!RunFolder.Exists(setup.RunsFolder, run))
        {
            return new RunTakeover(inventory, setup, Modules).TakeAsync(run, cancellationToken);
        }

        new RunTakeover(inventory, setup, Modules).Update(run);
        return Task.CompletedTask;
    }

    /// <summary>The plan of an existing run. It names the point or file that a resume needs.</summary>
    /// <exception cref="DrException">There is no such run (<see cref="ErrorCode.Usage"/>).</exception>
    public RestorePlan Find(RunId run) => RunFolder.Find(setup.RunsFolder, run).Plan;

    /// <summary>Resumes an interrupted run. An etcd cluster that was already restored is verified again.</summary>
    /// <param name="source">Of the same origin as the plan's.</param>
    /// <param name="cancellationToken">Stops it; it can be resumed once more.</param>
    /// <exception cref="DrException">A step failed; the hint says how to continue.</exception>
    public Task<RestoreReport> ResumeAsync(RunId run, RestoreSource source, CancellationToken cancellationToken)
    {
        var (folder, plan) = RunFolder.Find(setup.RunsFolder, run);
        UndoneRun.RefuseResume(run, folder);
        return plan.Origin == source.Origin
            ? ExecuteAsync(plan, folder, source, cancellationToken)
            : throw new DrException(
                ErrorCode.Usage,
                $"{run} restores {plan.Origin}, not {source.Origin}",
                "resume it with its own point or file"
            );
    }

    private async Task<PreflightReport> RehearsedAsync(
        PreflightReport report,
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    )
    {
        var findings = await new RehearsalPreflight(HostSet.Of(inventory, setup.Clock), source).RunAsync(
            inventory,
            [.. report.Targets],
            setup.Accepted,
            cancellationToken
        );
        return report with { Findings = [.. report.Findings, .. findings] };
    }

    // Shown because it may be intended, as in a rehearsal, or caused by a mistyped name.
    private static IReadOnlyList<Decision> OfAnother(RestoreSource source, Inventory inventory) =>
        source is RestoreSource.FromPoint { Point.Cluster: var cluster } && cluster != inventory.Cluster
            ? [new("whose point", $"{cluster}", $"it becomes {inventory.Cluster}, as the inventory names the cluster")]
            : [];

    private RestorePlan Begin(RestoreOrigin origin, Inventory inventory) =>
        AllParts.Aggregate(
            RestorePlan.Begin(RunId.New(setup.Clock, setup.Random), origin, inventory, setup.Clock.GetUtcNow()) with
            {
                Accepted = setup.Accepted,
                Kind = setup.Kind,
                Machine = HostClaim.Here,
            },
            (plan, part) => part.AddDefaults(plan)
        );

    private async Task<RestorePlan> AddAsync(
        IRestorePart part,
        RestorePlan plan,
        RestoreSource source,
        IReadOnlyList<string> names,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await part.PlanAsync(plan, source, cancellationToken);
        }
        catch (DrException) when (plan.Steps.Any(step => step.Action == HostSteps.Claim) || UseHosts(names))
        {
            // The obstacle may be data that a resumable run has loaded. The claims identify that run.
            await HostClaim.RefuseOthersAsync(HostSet.Of(plan.Inventory, setup.Clock), plan, cancellationToken);
            throw;
        }
    }

    private async Task<RestoreReport> ExecuteAsync(
        RestorePlan plan,
        RunFolder folder,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        plan = plan with { Inventory = await AuthorizeAsync(plan.Inventory, source, plan.Parts, cancellationToken) };
        var opened = await OpenAsync(plan.Parts, plan.Inventory, source, cancellationToken);
        await UndoneRun.TakeOverAsync(plan, setup, cancellationToken);
        var parts = opened.ConvertAll(pair => pair.Part);
        plan = plan.Items.Count == 0 ? RequestedItems.Add(plan, source, Catalog, opened, []) : plan;
        var hosts = HostSet.Of(plan.Inventory, setup.Clock);
        List<IStepAction> actions =
        [
            new ClaimAction(hosts, setup.Clock),
            new HostReleaseAction(hosts),
            new RehearsalPreflightAction(hosts, source),
            .. opened.SelectMany(pair => pair.Part.Actions(plan, pair.Source)),
        ];
        var entries = await RollbackRecorder.RunAsync(
            plan,
            setup,
            recorded => new RunExecution(plan, folder, recorded).ExecuteAsync(actions, cancellationToken)
        );
        var report = parts.Aggregate(
            RestoreReports.Of(plan, entries),
            (seen, part) => part.Observe(seen, plan, entries)
        );
        var known = PointFindings.OfCapture(source, Catalog, plan, report.Findings);
        report = report with { Findings = [.. report.Findings, .. known], CaptureFindings = known };
        report = report with
        {
            Rows = RestoreOutcome.Rows(plan.Items, [.. parts.SelectMany(part => part.Rows(plan, report))]),
        };
        report = report.WithRows(report.Rows, parts.ConvertAll(part => part.EffectOf(plan, report, entries)));
        folder.Write(report);
        return report;
    }

    private async Task<List<(IRestorePart Part, RestoreSource Source)>> OpenAsync(
        IReadOnlyList<string> names,
        Inventory inventory,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        var opened = new List<(IRestorePart, RestoreSource)>();
        foreach (var part in Parts(names))
        {
            opened.Add((part, await part.OpenAsync(inventory, source, cancellationToken)));
        }

        return opened;
    }

    private async Task<Inventory> AuthorizeAsync(
        Inventory inventory,
        RestoreSource? source,
        IReadOnlyList<string> names,
        CancellationToken cancellationToken
    )
    {
        foreach (var part in Parts(names))
        {
            inventory = await part.AuthorizeAsync(inventory, source, cancellationToken);
        }

        return inventory;
    }

    private ClusterLogin? FindLogin(Inventory inventory) =>
        Modules.Select(module => module.FindLogin(inventory, setup.Clock)).FirstOrDefault(login => login is not null);

    private bool UseHosts(IReadOnlyList<string> names) => names.Any(name => Catalog[name].UsesHosts);

    private IEnumerable<IRestorePart> Parts(IReadOnlyList<string> names) =>
        AllParts.Where(part => names.Except(Catalog.RestoredBy(names)).Contains(part.Name));
}
