using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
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

    public IReadOnlyList<PartDefinition> Definitions =>
        [
            new(Name)
            {
                Order = 10,
                IsExpectedIn = AreKeysExpected,
                UsesHosts = true,
                // The subject is BUNDLE: PATH. A bundle that the inventory names and the point lacks is refused.
                IsLoss = (finding, inventory) =>
                    finding.Code
                        is Codes.Keys.Missing
                            or Codes.Keys.Gone
                            or Codes.Keys.LinkOutside
                            or Codes.Keys.ContainerUnread
                    && inventory?.Keys?.Bundles.ContainsKey(finding.Subject.Split(':')[0]) != false,
                SandboxLimit = (
                    "key material is installed only by a restore onto machines, not in a sandbox",
                    "`dr-restore drill latest --inventory FILE` tries it on rehearsal machines"
                ),
            },
        ];

    public IReadOnlyList<(string Prefix, string Page)> Runbooks => [("keys.", "alerts.md#keys-and-certificates")];

    public IConfiguredSource? Configure(YamlSection cluster) => cluster.Section(Name, KeyOptions.Bind);

    public Inventory ReadInventory(YamlSection root, Inventory inventory) =>
        inventory with
        {
            Keys = KeysSection.Read(root.Section(Name), inventory.Hosts),
        };

    // A plan keeps the section only if it restores keys.
    public Inventory Correct(Inventory planned, Inventory given) => planned;

    public IReadOnlyList<IRestorePart> Parts(RestoreSetup setup) => [new KeysRestore(setup)];

    public IPartBrowser Browse(RestoreSource.FromPoint source, string scratch) => new BundleBrowser(source, Name);

    public SourceVerdict? Evaluate(Manifest manifest, RestorePlan plan, RestoreReport report) =>
        report.Keys is { } keys
            ? new SourceVerdict($"{keys.Files} files on {keys.Hosts} hosts, each read back", IsEqual: true)
            : null;

    public IEnumerable<ReportLines> Describe(RestoreReport report) =>
        report.Keys is { } keys ? [new(Name, Lines(keys)) { Checked = [$"{keys.Files} key files read back"] }] : [];

    private static IEnumerable<(string, string)> Lines(KeysObservation keys) =>
        [
            (
                "keys",
                $"{keys.Files} files on {HumanText.Count(keys.Hosts, "host")}, each read back; "
                    + (keys.Renewed == 0 ? "certificates as captured" : $"{keys.Renewed} certificates reissued")
            ),
        ];

    // Not if all are declared to be in escrow. Skipped bundles count: their host was down, and a restore must report them as missing.
    private static bool AreKeysExpected(Manifest manifest) =>
        KeyFacts.TryOf(manifest) is not { Bundles.Count: 0 }
        || manifest.LeftOut.Any(left => left.What.StartsWith($"{RestoreParts.Keys}/", StringComparison.Ordinal));
}
