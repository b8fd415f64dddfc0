using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Infrastructure.Yaml;
using Dr.Manifests;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Capture;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;
using Dr.Sources.Kubeadm.Recovery;

namespace Dr.Sources.Kubeadm;

/// <summary>The keys and the configuration of a kubeadm cluster, from which stock kubeadm rebuilds its nodes.</summary>
public sealed class KubeadmModule : ISourceModule
{
    public string Name => RestoreParts.Kubeadm;

    public IReadOnlyList<PartDefinition> Definitions =>
        [
            new(Name)
            {
                Order = 30,
                // why: etcd as a static pod needs the certificates of kubeadm, and a control plane without the data would start an empty cluster
                Needs = [RestoreParts.Etcd],
                SandboxLimit = (
                    "the sandbox checks that its files are complete, and does not run kubeadm",
                    "`dr-restore drill latest --inventory FILE` rebuilds the cluster on rehearsal machines"
                ),
            },
        ];

    public IReadOnlyList<(string Prefix, string Page)> Runbooks =>
        [
            (Codes.Kubeadm.ControlPlaneSkipped, "alerts.md#kubeadm"),
            (Codes.Kubeadm.Incomplete, "alerts.md#kubeadm"),
            (Codes.Kubeadm.ManualStep, "alerts.md#kubeadm"),
            (Codes.Kubeadm.NodeUnread, "alerts.md#kubeadm"),
            ("kubeadm.", "kubeadm-cluster-lost.md"),
        ];

    public IConfiguredSource? Configure(YamlSection cluster) =>
        cluster.Section(Name, section => KubeadmOptions.Bind(section, cluster.Has(RestoreParts.Etcd)));

    public Inventory ReadInventory(YamlSection root, Inventory inventory)
    {
        var kubeadm = KubeadmSection.Read(root, inventory.Hosts);
        return inventory with
        {
            Kubeadm = kubeadm,
            Etcd = kubeadm is null or { ExternalEtcd: true }
                ? null
                : KubeadmSection.ReadEtcd(root.Section(RestoreParts.Etcd), kubeadm, inventory.Hosts),
        };
    }

    public Inventory TakeOver(Inventory planned, Inventory here) =>
        (planned.Kubeadm, here.Kubeadm) is ({ } kubeadm, { } own)
            ? planned with
            {
                Kubeadm = kubeadm with { Etcdutl = own.Etcdutl },
            }
            : planned;

    public IReadOnlyList<IRestorePart> Parts(RestoreSetup setup) => [new KubeadmRestore(setup)];

    public ClusterLogin? FindLogin(Inventory inventory, TimeProvider clock) =>
        inventory.Kubeadm is null ? null : stop => AdministratorLogin.ConnectAsync(inventory, clock, stop);

    public Task<IReadOnlyList<Finding>> CheckCompleteAsync(
        RestoreSource.FromPoint source,
        string scratch,
        CancellationToken cancellationToken
    ) =>
        new KubeadmProof(TimeProvider.System, new SystemRandomSource()).CheckAsync(
            source.Point,
            source.Reader,
            cancellationToken
        );

    public IPartBrowser Browse(RestoreSource.FromPoint source, string scratch) => new BundleBrowser(source, Name);

    public SourceVerdict? Evaluate(Manifest manifest, RestorePlan plan, RestoreReport report) =>
        report.Kubeadm is { } kubeadm
            ? new SourceVerdict($"{kubeadm.Nodes} nodes and {kubeadm.Workloads} workloads ready", IsEqual: true)
            : null;

    public IEnumerable<ReportLines> Describe(RestoreReport report) =>
        report.Kubeadm is { } kubeadm
            ? [new(Name, kubeadm.ToLines()) { Checked = kubeadm.ToChecks(), Summary = RemovedNodes(report) }]
            : [];

    public bool IsDetail(Finding finding, IReadOnlyList<Finding> all) => IsRemoval(finding);

    public string NameOf(RestoreItem item) => item.Name == Name ? "control plane" : item.Name;

    private static bool IsRemoval(Finding finding) =>
        finding is { IsDegrading: false, Code: Codes.Kubeadm.NodeRemoved };

    private static IEnumerable<(string, string)> RemovedNodes(RestoreReport report) =>
        report.Findings.Where(IsRemoval).Select(finding => finding.Subject).ToList() is [_, ..] nodes
            ?
            [
                (
                    "removed",
                    $"{HumanText.Some(nodes)}; before one starts again, read `dr-restore explain {Codes.Kubeadm.NodeRemoved}`"
                ),
            ]
            : [];
}
