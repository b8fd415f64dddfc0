using Dr.Infrastructure.Wording;
using Dr.Infrastructure.Yaml;
using Dr.Manifests;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Keys.Capture;
using Dr.Sources.Keys.Planning;
using Dr.Sources.Keys.Recovery;

namespace Dr.Sources.Keys;

/// <summary>Key material: host files that are encrypted to separate recipients and adapted to new addresses on restore.</summary>
public sealed class KeysModule : ISourceModule
{
    public string Name => RestoreParts.Keys;

    public IConfiguredSource? Configure(YamlSection cluster) => cluster.Section(Name, KeyOptions.Bind);

    public Inventory ReadInventory(YamlSection root, Inventory inventory) =>
        inventory with
        {
            Keys = KeysSection.Read(root.Section(Name), inventory.Hosts),
        };

    public IReadOnlyList<IRestorePart> Parts(RestoreSetup setup) => [new KeysRestore(setup)];

    public IPartBrowser Browse(RestoreSource.FromPoint source, string scratch) => new BundleBrowser(source, Name);

    public SourceVerdict? Judge(Manifest manifest, RestorePlan plan, RestoreReport report) =>
        report.Keys is { } keys
            ? new SourceVerdict($"{keys.Files} files on {keys.Hosts} hosts, each read back", IsEqual: true)
            : null;

    public IEnumerable<ReportLines> Describe(RestoreReport report) =>
        report.Keys is { } keys ? [new(Name, Lines(keys))] : [];

    private static IEnumerable<(string, string)> Lines(KeysObservation keys) =>
        [
            (
                "keys",
                $"{keys.Files} files on {HumanText.Count(keys.Hosts, "host")}, each read back; "
                    + (keys.Renewed == 0 ? "certificates as captured" : $"{keys.Renewed} certificates reissued")
            ),
        ];
}
