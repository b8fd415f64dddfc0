using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Yaml;
using Dr.Json;
using Dr.Manifests;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Runs;

namespace Dr.Modules.Sources;

/// <summary>
/// The one entry point of a source. Everything that Dr does with the source starts here: its sections of dr.yaml and the inventory, capture
/// and check, restore, proof and report.
/// </summary>
public interface ISourceModule
{
    /// <summary>Its key below <c>clusters[]</c> in dr.yaml, its name under <c>sources</c> of a manifest, and the first segment of its artifacts.</summary>
    string Name { get; }

    /// <summary>The facts of each part that <see cref="Parts"/> returns.</summary>
    IReadOnlyList<PartDefinition> Definitions => [new(Name)];

    /// <summary>By finding code, or by a prefix of codes: the page below <c>runbooks/</c> that helps.</summary>
    IReadOnlyList<(string Prefix, string Page)> Runbooks => [];

    /// <summary>Null if the source has no continuous protection.</summary>
    IChangeLog? Changes => null;

    /// <summary>Reads its section of one cluster in dr.yaml; null if there is none.</summary>
    IConfiguredSource? Configure(YamlSection cluster) => null;

    /// <summary>Adds its sections of the inventory file. The hosts have been read.</summary>
    Inventory ReadInventory(YamlSection root, Inventory inventory);

    /// <summary>Limits its section of the inventory to the entries of <c>--select</c>; null if the source has no such selection.</summary>
    Inventory? Narrow(Inventory inventory, IReadOnlyList<string> selection) => null;

    /// <summary>Adds its section for the single items that <c>restore</c> was asked for; null if it cannot restore single items.</summary>
    /// <exception cref="DrException">The request cannot work (<see cref="ErrorCode.Usage"/>).</exception>
    Inventory? Target(ItemRequest request, Inventory inventory) => null;

    /// <summary>For a run that another machine has started: takes the logins and local paths of its sections from this machine's inventory.</summary>
    /// <returns>Null if that names other servers.</returns>
    Inventory? TakeOver(Inventory planned, Inventory here) => planned;

    /// <summary>For a run that is resumed with an inventory on its own machine: takes the corrections that its sections allow.</summary>
    /// <returns>Null if they differ in any other way.</returns>
    Inventory? Correct(Inventory planned, Inventory given) =>
        DrJson.AreEqual(planned.Section<object>(Name), given.Section<object>(Name)) ? planned : null;

    /// <summary>The programs that it needs on this machine. Called only if the source is configured.</summary>
    Task<IReadOnlyList<RequiredProgram>> FindProgramsAsync(ProgramSearch search, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<RequiredProgram>>([]);

    /// <summary>What it adds to a restore: preflight, plan, step actions and report section.</summary>
    IReadOnlyList<IRestorePart> Parts(RestoreSetup setup);

    /// <summary>Null unless it is the module that measures hosts.</summary>
    IHostMeasurer? CreateHostMeasurer(RestoreSetup setup) => null;

    /// <summary>Null unless it is the distribution of the cluster that the inventory describes.</summary>
    ClusterLogin? FindLogin(Inventory inventory, TimeProvider clock) => null;

    /// <summary>The container images of the workloads that use some claims in a point, if this source has recorded them.</summary>
    /// <param name="claims">Each as <c>NAMESPACE/CLAIM</c>.</param>
    Task<IEnumerable<(string Claim, string Image)>> FindImagesAsync(
        RestoreSource.FromPoint source,
        IReadOnlyList<string> claims,
        string scratch,
        CancellationToken cancellationToken
    ) => Task.FromResult<IEnumerable<(string, string)>>([]);

    /// <summary>Starts empty servers in the sandbox of a proof, and adds them to the inventory. Called only if the point holds the source.</summary>
    Task<Inventory> PrepareProofAsync(ProofContext context, Inventory inventory, CancellationToken cancellationToken) =>
        Task.FromResult(inventory);

    /// <summary>Checks that the point holds all that a rebuild needs of a source which no sandbox restores.</summary>
    /// <param name="scratch">A private folder for temporary files.</param>
    /// <returns>A critical finding keeps the point from being proven.</returns>
    Task<IReadOnlyList<Finding>> CheckCompleteAsync(
        RestoreSource.FromPoint source,
        string scratch,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<Finding>>([]);

    /// <summary>A point from which single items of this source can be read as of the replayed moment. It may be a temporary one.</summary>
    /// <exception cref="DrException">The sandbox that it needs has failed.</exception>
    Task<RestoreSource.FromPoint> ApplyChangesAsync(
        RestoreSource.FromPoint source,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    ) => Task.FromResult(source);

    /// <summary>Reads single items of this source from a point that holds it; null if the source has none.</summary>
    /// <param name="scratch">A private folder for temporary files.</param>
    IPartBrowser? Browse(RestoreSource.FromPoint source, string scratch) => null;

    /// <summary>What a restore shows about this source of the point; null if it was not restored.</summary>
    SourceVerdict? Evaluate(Manifest manifest, RestorePlan plan, RestoreReport report) => null;

    /// <summary>Its section of a plan, for the user's confirmation; null if the plan has none.</summary>
    PlanLines? Describe(RestorePlan plan) => null;

    /// <summary>Its sections of a report, as lines for people.</summary>
    IEnumerable<ReportLines> Describe(RestoreReport report);

    /// <summary>How a plan or a report names one of its items. Commands accept that name.</summary>
    string NameOf(RestoreItem item) => $"{item}";

    /// <summary>Whether a finding is routine, or repeats a line or another finding. Only <c>--verbose</c> shows such a finding.</summary>
    bool IsDetail(Finding finding, IReadOnlyList<Finding> all) => false;

    /// <summary>Whether a finding is a reason why an item that stands for many, such as the Secrets, was not reached.</summary>
    bool Explains(Finding finding, RestoreItem item) => false;
}
