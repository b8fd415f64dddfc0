using Dr.Distributions.Capture;
using Dr.Distributions.Planning;
using Dr.Distributions.Recovery;
using Dr.Findings;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Distributions;

/// <summary>The token and the node files of an RKE2 or k3s cluster, and a rebuild around the distribution's own reset.</summary>
public sealed class DistributionModule : ISourceModule
{
    public string Name => RestoreParts.Distribution;

    public IReadOnlyList<PartDefinition> Definitions =>
        [
            new(Name)
            {
                Order = 30,
                Needs = [RestoreParts.Etcd],
                Restores = RestoreParts.Etcd,
                SandboxLimit = (
                    "the sandbox checks that the token belongs to the datastore, and does not run RKE2 or k3s",
                    "`dr-restore run latest --inventory FILE --rehearsal` rebuilds the cluster on rehearsal machines"
                ),
            },
        ];

    public IReadOnlyList<(string Prefix, string Page)> Runbooks =>
        [
            (Codes.Distribution.Incomplete, "alerts.md#rke2-and-k3s"),
            (Codes.Distribution.NodeUnread, "alerts.md#rke2-and-k3s"),
            ("distribution.", "rke2-or-k3s-lost.md"),
        ];

    public IConfiguredSource? Configure(YamlSection cluster) => cluster.Section(Name, DistributionOptions.Bind);

    public Inventory ReadInventory(YamlSection root, Inventory inventory) =>
        inventory with
        {
            Distribution = root.Section(Name, section => DistributionInventory.Read(section, root, inventory)),
        };

    public IReadOnlyList<IRestorePart> Parts(RestoreSetup setup) => [new DistributionRestore(setup)];

    public ClusterLogin? FindLogin(Inventory inventory, TimeProvider clock) =>
        inventory.Distribution is null ? null : async stop => (await ServerLogin.FindAsync(inventory, clock, stop)).Api;

    public Task<IReadOnlyList<Finding>> CheckCompleteAsync(
        RestoreSource.FromPoint source,
        string scratch,
        CancellationToken cancellationToken
    ) => DistributionProof.CheckAsync(source, scratch, cancellationToken);

    public IPartBrowser Browse(RestoreSource.FromPoint source, string scratch) => new BundleBrowser(source, Name);

    public IEnumerable<ReportLines> Describe(RestoreReport report) =>
        report.Distribution is var (objects, members, cluster)
            ?
            [
                new(
                    Name,
                    [
                        ("objects", $"{objects} lasting objects of the point"),
                        .. members.Total == 0 ? [] : new[] { ("members", $"{members} vote") },
                        .. cluster.ToLines(),
                    ]
                )
                {
                    Checked = [$"{objects} objects of the point exist", .. cluster.ToChecks()],
                },
            ]
            : [];
}
