using Dr.Findings;
using Dr.Infrastructure.Yaml;
using Dr.Manifests;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Kubernetes.Browsing;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes;

/// <summary>The cluster's objects without Secrets: exported through the API, and written back through it.</summary>
public sealed class KubernetesModule : ISourceModule
{
    private const string NeedsApiServer = "objects are written through the API server, which must keep running";

    private static readonly Finding s_used = new(
        Severity.Warning,
        Codes.Drill.ClusterUsed,
        RestoreParts.Objects,
        "most objects already existed in the rehearsal cluster, or may have: this drill did not restore them, so the point is not proven",
        "repeat the drill with a new or emptied cluster, and remove `existing` from `objects` in its inventory"
    );

    public string Name => RestoreParts.Objects;

    public IReadOnlyList<PartDefinition> Definitions =>
        [
            new(Name)
            {
                Order = 50,
                AlternativeTo = new(
                    RestoreParts.Etcd,
                    "the etcd snapshot contains every object and the Secrets; --only objects is the alternative"
                ),
                Excludes = [new(RestoreParts.Services, NeedsApiServer), new(RestoreParts.LoadBalancer, NeedsApiServer)],
                ChangesIn = RestoreParts.Etcd,
                ProofPrograms = Tool.ApiServerFolder,
                UsesOneServer = true,
                Sizes =
                [
                    new(
                        Name,
                        plan => plan.Objects?.Source.Objects,
                        ObjectsSteps.Stage,
                        ObjectsSteps.Rehearse,
                        ObjectsSteps.Load,
                        ObjectsSteps.Verify
                    )
                    {
                        // Objects per second: the default rate limit of Kubernetes' own client.
                        SlowestRate = 5,
                    },
                ],
            },
        ];

    public IReadOnlyList<(string Prefix, string Page)> Runbooks => [("objects.", "alerts.md#cluster-objects")];

    public IConfiguredSource? Configure(YamlSection cluster) => cluster.Section(Name, ObjectOptions.Bind);

    public Inventory ReadInventory(YamlSection root, Inventory inventory) =>
        inventory with
        {
            Objects = ObjectsSection.Read(root.Section(Name)),
        };

    public Inventory Target(ItemRequest request, Inventory inventory)
    {
        var select = request.Names[Name].ToList();
        var isCopy = request.As is not null;
        return inventory with
        {
            Objects = new ObjectsInventory
            {
                Kubeconfig = request.Target!.Kubeconfig,
                Context = request.Target.Context,
                Select = select,
                IsTargeted = true,
                IsElsewhere = request.IsElsewhere,
                Wait = request.Wait,
                WithSecrets = true,
                NamespaceMapping = isCopy
                    ? request.MapToCopy(
                        "namespace",
                        new ObjectSelection([], select).Namespaces,
                        NamespaceMapping.CheckName
                    )
                    : null,
                Existing = request.Overwrite ? ExistingMode.Replace : ExistingMode.Keep,
                CronJobs = isCopy ? CronJobMode.Suspend : CronJobMode.Keep,
                Volumes = request.Refill ? VolumeMode.Fill : VolumeMode.Keep,
                StorageClasses = request.StorageClasses,
            },
        };
    }

    public Inventory TakeOver(Inventory planned, Inventory here) =>
        (planned.Objects, here.Objects) is ({ } objects, { } own)
            ? planned with
            {
                Objects = objects with { Kubeconfig = own.Kubeconfig, Context = own.Context },
            }
            : planned;

    // Options and the plan have changed the section.
    public Inventory Correct(Inventory planned, Inventory given) => planned;

    public async Task<IReadOnlyList<RequiredProgram>> FindProgramsAsync(
        ProgramSearch search,
        CancellationToken cancellationToken
    )
    {
        var isAlone = !search.Context.Sources.Contains(RestoreParts.Etcd);
        var isProven = search.Proves(Name);
        var server = await search.OfClusterAsync(Tool.ApiServer, isProven ? Name : null, cancellationToken) with
        {
            Purpose = "proofs of objects, and `restore` of Secrets or at a moment",
            IsRequired = isAlone,
            Hint =
                $"{ProgramSearch.Fetch}; k3s has none to copy, so download the cluster's version from https://kubernetes.io/releases/download/ onto the PATH",
        };
        return isAlone
            ? [await search.OfClusterAsync(Tool.Etcd, isProven ? RestoreParts.Etcd : null, cancellationToken), server]
            : [server];
    }

    public Task<IEnumerable<(string Claim, string Image)>> FindImagesAsync(
        RestoreSource.FromPoint source,
        IReadOnlyList<string> claims,
        string scratch,
        CancellationToken cancellationToken
    ) => ClaimImages.ReadAsync(source, claims, scratch, cancellationToken);

    public IReadOnlyList<IRestorePart> Parts(RestoreSetup setup) => [new ObjectsPart(setup)];

    public Task<RestoreSource.FromPoint> ApplyChangesAsync(
        RestoreSource.FromPoint source,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    ) => ReplayedObjects.CaptureAsync(source, keepsValues: false, progress, TimeProvider.System, cancellationToken);

    public IPartBrowser Browse(RestoreSource.FromPoint source, string scratch) => ObjectBrowser.Of(source, scratch);

    public SourceVerdict? Evaluate(Manifest manifest, RestorePlan plan, RestoreReport report)
    {
        if (report.Objects is not { } objects)
        {
            return null;
        }

        var others = objects.LeftOut.GetValueOrDefault(RestoreRules.NotSelected.Code);
        // A new cluster has some objects of its own, so the majority decides. `update` and `replace` hide how many existed.
        var wasUsed = objects.Kept > objects.Equal || plan.Inventory.Objects is { Existing: not ExistingMode.Keep };
        return new SourceVerdict(
            $"{objects.Objects} objects, {objects.Equal} of them as captured"
                + (objects.Kept > 0 ? $"; {objects.Kept} were there before" : "")
                + (others > 0 ? $"; {others} others were NOT selected" : ""),
            objects is { Equal: > 0, Different: 0, Missing: 0 } && others == 0
        )
        {
            Objection = wasUsed ? s_used : null,
        };
    }

    public PlanLines? Describe(RestorePlan plan) => ObjectsText.Describe(plan);

    public IEnumerable<ReportLines> Describe(RestoreReport report) => ObjectsText.Describe(report);

    public string NameOf(RestoreItem item) => item.Name;

    public bool IsDetail(Finding finding, IReadOnlyList<Finding> all) => ObjectsText.IsDetail(finding, all);

    public bool Explains(Finding finding, RestoreItem item) => ObjectItems.Explains(finding, item);
}
