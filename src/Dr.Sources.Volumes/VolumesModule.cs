using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Yaml;
using Dr.Manifests;
using Dr.Modules.Browsing;
using Dr.Modules.Checks;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Recovery;
using Dr.Retention;
using Dr.Runs;
using Dr.Signing;
using Dr.Sources.Volumes.Browsing;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Engines;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Proving;
using Dr.Sources.Volumes.Recovery;
using Dr.Sources.Volumes.Restic;
using Dr.Sources.Volumes.Retention;
using Dr.Stores;

namespace Dr.Sources.Volumes;

/// <summary>The files on PersistentVolumes, copied by stock restic into one repository for each namespace.</summary>
public sealed class VolumesModule(VolumeTools tools) : IApplicationData
{
    private readonly RepositoryObjects _objects = new();

    public VolumesModule()
        : this(VolumeTools.Standard) { }

    internal EngineCatalog Engines { get; init; } = BuiltInEngines.Catalog;

    public string Name => VolumesFacts.Source;

    public IReadOnlyList<PartDefinition> Definitions =>
        [
            new(Name)
            {
                Order = 80,
                Sizes =
                [
                    new(Name, plan => plan.Volumes?.Targets.Sum(target => target.Snapshot.Bytes), VolumesSteps.Stage),
                    new(
                        "applications",
                        plan =>
                            plan.Volumes is { IsRebuild: true } volumes
                                ? volumes.Snapshots().Sum(snapshot => snapshot.Bytes)
                                : null,
                        RebuildSteps.Application
                    ),
                    new(
                        "mounted volumes",
                        plan =>
                            plan.Volumes is { Fills: [_, ..] fills } ? fills.Sum(fill => fill.Snapshot.Bytes) : null,
                        VolumesSteps.Fill
                    ),
                ],
            },
        ];

    public IReadOnlyList<(string Prefix, string Page)> Runbooks =>
        [("volumes.", "alerts.md#volumes"), (Codes.Volumes.Shrunk, "alerts.md#a-claim-has-less-data")];

    public IConfiguredSource? Configure(YamlSection cluster) =>
        cluster.Section(
            Name,
            section => VolumeOptions.Bind(section, cluster.Has(RestoreParts.Objects), new(tools, Engines))
        );

    public Inventory ReadInventory(YamlSection root, Inventory inventory) =>
        inventory with
        {
            Volumes = root.Section(Name, section => VolumesInventory.Bind(section, inventory.Hosts)),
        };

    /// <remarks>An inventory without the section is left as it is, and is refused later.</remarks>
    public Inventory Narrow(Inventory inventory, IReadOnlyList<string> selection) =>
        inventory.Volumes is { } volumes ? inventory with { Volumes = volumes with { Select = selection } } : inventory;

    /// <summary>One line for each database on the volumes of dr.yaml: where it is, and how it will be copied. Needs no store.</summary>
    /// <exception cref="DrException">The API server cannot be reached, or refuses.</exception>
    public static async Task<CheckReport> CheckDatabasesAsync(
        SourceContext context,
        CancellationToken cancellationToken
    )
    {
        var list = new CheckList(new Progress<RunEvent>());
        foreach (var options in context.Configured.OfType<VolumeOptions>())
        {
            var survey = await VolumeSurvey.ReadAsync(options, context, cancellationToken);
            await new DatabaseCheck(options, survey, context, list).RunAsync(cancellationToken);
        }

        return list.Report;
    }

    public ISharedData SharedData(SourceStorage storage) => new SnapshotPruning(tools, storage, _objects);

    public Task<IReadOnlyList<DrException>> AdmitSigningKeyAsync(
        SourceStorage storage,
        CancellationToken cancellationToken
    ) => ResticSetup.AddPasswordsAsync(tools, storage, cancellationToken);

    public ISharedObjects SharedObjects => _objects;

    public IDatabaseLogs DatabaseLogs => new VolumeLogs(tools, Engines);

    public Task<IReadOnlyList<Finding>> CheckDataAsync(
        RestoreSource.FromPoint source,
        IReadOnlySet<string> applications,
        CancellationToken cancellationToken
    ) => ResticCheck.RunAllAsync(tools, source, applications, cancellationToken);

    public IApplicationTimelines TimelinesIn(
        IObjectReader store,
        StoreLayout layout,
        IReadOnlyList<TrustedKey> trusted
    ) => new StoredTimelines(Engines, store, layout, trusted);

    public Task<IReadOnlySet<string>?> FindClaimsAsync(
        SourceContext context,
        string? clusterUid,
        CancellationToken cancellationToken
    ) => ExistingClaims.FindAsync(context, clusterUid, cancellationToken);

    /// <remarks>It restores the files of the claims that the same plan restores.</remarks>
    public Inventory Target(ItemRequest request, Inventory inventory)
    {
        var options = request.Sources.OfType<VolumeOptions>().FirstOrDefault() ?? new(tools, Engines);
        var login = options.LoginWith(request.Sources);
        return inventory with
        {
            Volumes = new()
            {
                Kubeconfig = request.Target!.Kubeconfig,
                Context = request.Target.Context,
                Login = login with { Ssh = login.Ssh.Through(request.Target.Kubeconfig, request.Target.Context) },
                KeepsFiles = !request.Overwrite,
                IsElsewhere = request.IsElsewhere,
                Wait = request.Wait,
                HelperImage = options.HelperImage,
            },
        };
    }

    // A plan without a kubeconfig gets none: that of a rehearsal must not lead to the real cluster.
    public Inventory TakeOver(Inventory planned, Inventory here) =>
        (planned.Volumes, here.Volumes) is ({ Kubeconfig: not null } volumes, { } own)
            ? planned with
            {
                Volumes = volumes with { Kubeconfig = own.Kubeconfig, Context = own.Context },
            }
            : planned;

    public Task<IReadOnlyList<RequiredProgram>> FindProgramsAsync(
        ProgramSearch search,
        CancellationToken cancellationToken
    )
    {
        var restic = (tools with { Path = search.Context.Variable("PATH") }).Program;
        return Task.FromResult<IReadOnlyList<RequiredProgram>>([
            new("restic", Name, restic, VolumeTools.InstallHint),
            search.Ssh,
        ]);
    }

    public async Task<IReadOnlyList<RequiredProgram>> FindDatabaseServersAsync(
        SourceContext context,
        Func<Task<Manifest?>> newest,
        CancellationToken cancellationToken
    )
    {
        var servers = await new EnginePrograms(
            context.Programs,
            new(context.Variable("PATH")),
            context.Clock
        ).FindAllAsync(
            from stored in await newest() is { } manifest ? StoredDatabase.Of(VolumesFacts.Of(manifest), Engines) : []
            where !stored.Snapshot.IgnoresDatabases && CheckPrograms.WhyNotOwn(stored.Database) is not null
            select (stored.Name, stored.Engine, stored.Database.Version),
            cancellationToken
        );
        return servers.ConvertAll(server => new RequiredProgram(
            server.Name,
            server.Purpose,
            server.Programs?.Server,
            server.Hint
        )
        {
            IsRequired = false,
        });
    }

    public IReadOnlyList<IRestorePart> Parts(RestoreSetup setup) => [new VolumesRestore(tools, Engines, setup)];

    public async Task<Inventory> PrepareProofAsync(
        ProofContext context,
        Inventory inventory,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (VolumesFacts.Of(context.Manifest).Volumes > 0)
            {
                await tools.RequireAsync(cancellationToken);
            }

            return inventory with
            {
                // The databases get half of the deadline, and the other sources need time too.
                Volumes = new VolumesInventory
                {
                    IsSample = true,
                    Cache = DatabaseProof.CacheIn(context.Sandbox),
                    ReadLimit = (long?)(context.Options.Bandwidth * context.Options.Deadline.TotalSeconds / 4),
                },
            };
        }
        catch (DrException exception) when (exception is not IntegrityException)
        {
            context.Skipped.Add(Name, exception.Message, exception.Hint);
            return inventory;
        }
    }

    public IEnumerable<ProofRow> DatabasesIn(Manifest manifest) =>
        StoredDatabase.RowsOf(VolumesFacts.Of(manifest), Engines);

    public Task<ProvenItems> ProveDatabasesAsync(
        ProofContext context,
        RestoreSource.FromPoint source,
        IReadOnlySet<string> failed,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    ) => new DatabaseProof(tools, Engines, context, source, progress).RunAsync(failed, cancellationToken);

    public IPartBrowser Browse(RestoreSource.FromPoint source, string scratch) =>
        new VolumeBrowser(tools, source, scratch);

    public IDatabaseCopy OpenDatabase(DatabaseRequest request) => new DatabaseCopy(tools, Engines, request);

    public SourceVerdict? Evaluate(Manifest manifest, RestorePlan plan, RestoreReport report) =>
        VolumesReport.Evaluate(manifest, plan, report);

    public PlanLines? Describe(RestorePlan plan) => VolumesReport.Describe(plan);

    public IEnumerable<ReportLines> Describe(RestoreReport report) => VolumesReport.Describe(report);

    public string NameOf(RestoreItem item) => VolumesReport.NameOf(item.Name) ?? $"{item}";
}
