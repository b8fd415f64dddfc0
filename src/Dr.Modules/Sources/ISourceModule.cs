using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Yaml;
using Dr.Manifests;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Proofs;
using Dr.Recovery;
using Dr.Retention;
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
    IConfiguredSource? Configure(YamlSection cluster);

    /// <summary>Adds its sections of the inventory file. The hosts have been read.</summary>
    Inventory ReadInventory(YamlSection root, Inventory inventory);

    /// <summary>Limits its section of the inventory to the entries of <c>--select</c>; null if the source has no such selection.</summary>
    Inventory? Narrow(Inventory inventory, IReadOnlyList<string> selection) => null;

    /// <summary>What it keeps in that store outside the points; null if it never keeps anything there.</summary>
    ISharedData? SharedData(SourceStorage storage) => null;

    /// <summary>The objects of that data, for checking and copying them; null if it has none.</summary>
    ISharedObjects? SharedObjects => null;

    /// <summary>Opens that data with the point's keys, and checks that it has all that the point needs.</summary>
    Task<IReadOnlyList<Finding>> CheckSharedAsync(
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<Finding>>([]);

    /// <summary>What it adds to a restore: preflight, plan, step actions and report section.</summary>
    IReadOnlyList<IRestorePart> Parts(RestoreSetup setup);

    /// <summary>Null unless it is the module that measures hosts.</summary>
    IHostMeasurer? CreateHostMeasurer(RestoreSetup setup) => null;

    /// <summary>Starts empty servers in the sandbox of a proof, and adds them to the inventory. Called only if the point holds the source.</summary>
    Task<Inventory> PrepareProofAsync(ProofContext context, Inventory inventory, CancellationToken cancellationToken) =>
        Task.FromResult(inventory);

    /// <summary>The databases inside its data that the point knows, each as a row that is not tried yet. Pure.</summary>
    IEnumerable<ProofRow> DatabasesIn(Manifest manifest) => [];

    /// <summary>Lets their engines check them, after the point was restored in the sandbox; null if the source never has any.</summary>
    /// <exception cref="DrException">The store failed, or its data is damaged.</exception>
    Task<ProvenItems?> ProveDatabasesAsync(
        ProofContext context,
        RestoreSource.FromPoint source,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    ) => Task.FromResult<ProvenItems?>(null);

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
    SourceVerdict? Evaluate(Manifest manifest, RestorePlan plan, RestoreReport report);

    /// <summary>Its sections of a report, as lines for people.</summary>
    IEnumerable<ReportLines> Describe(RestoreReport report);
}

public sealed record ProvenItems(IReadOnlyList<ProofRow> Rows, IReadOnlyList<Finding> Findings);

/// <param name="Lines">Each a label and a value.</param>
public sealed record ReportLines(string Part, IEnumerable<(string Name, string Value)> Lines);
