using Dr.Infrastructure.Browsing;
using Dr.Infrastructure.Modules;
using Dr.Infrastructure.Restores;
using Dr.Infrastructure.Topology;
using Dr.Infrastructure.Wording;
using Dr.Infrastructure.Yaml;
using Dr.Manifests;
using Dr.Recovery;
using Dr.Sources.Machines.Kubeadm;
using Dr.Sources.Machines.Kubeadm.Capture;
using Dr.Sources.Machines.Kubeadm.Recovery;
using Dr.Sources.Machines.LoadBalancing;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Preflight;
using Dr.Sources.Machines.Services;

namespace Dr.Sources.Machines;

/// <summary>What a restore does to hosts: it measures them, stops and starts services, checks the load balancer, and runs kubeadm. Only kubeadm is captured.</summary>
public sealed class MachinesModule : ISourceModule
{
    public string Name => RestoreParts.Kubeadm;

    public IConfiguredSource? Configure(YamlSection cluster) =>
        cluster.Section(Name, section => KubeadmOptions.Bind(section, cluster.Has(RestoreParts.Etcd)));

    public Inventory ReadInventory(YamlSection root, Inventory inventory)
    {
        var kubeadm = KubeadmSection.Read(root, inventory.Hosts);
        return inventory with
        {
            Services = ServicesSection.Read(root, inventory.Hosts),
            LoadBalancer = LoadBalancerSection.Read(root.Section("loadBalancer"), inventory.Hosts),
            Hardware = HardwareSection.Hardware(root, inventory.Hosts),
            Versions = HardwareSection.Versions(root.Section("versions")),
            Kubeadm = kubeadm,
            Etcd = kubeadm is null or { ExternalEtcd: true }
                ? null
                : KubeadmSection.ReadEtcd(root.Section(RestoreParts.Etcd), kubeadm, inventory.Hosts),
        };
    }

    public IReadOnlyList<IRestorePart> Parts(RestoreSetup setup) =>
        [new KubeadmRestore(setup), new ServicesRestore(setup), new LoadBalancerRestore(setup)];

    public IPartBrowser Browse(RestoreSource.FromPoint source, string scratch) => new BundleBrowser(source, Name);

    public SourceVerdict? Judge(Manifest manifest, RestorePlan plan, RestoreReport report) =>
        report.Kubeadm is { } kubeadm
            ? new SourceVerdict($"{kubeadm.Nodes} nodes and {kubeadm.Workloads} workloads ready", IsEqual: true)
            : null;

    public IEnumerable<ReportLines> Describe(RestoreReport report) =>
        [
            new(Name, report.Kubeadm is { } kubeadm ? Lines(kubeadm) : []),
            new(RestoreParts.Services, report.Services is { } services ? Lines(services) : []),
            new(RestoreParts.LoadBalancer, report.LoadBalancer is { } balancer ? Lines(balancer) : []),
        ];

    private static IEnumerable<(string, string)> Lines(KubeadmObservation kubeadm) =>
        [
            ("control plane", $"{kubeadm.ControlPlanePods} pods ready"),
            ("nodes", $"{kubeadm.Nodes} ready, with a fresh heartbeat"),
            .. kubeadm.Kubelets is { } kubelets ? new[] { ("kubelets", $"{kubelets} reached by the API server") } : [],
            ("workloads", $"{kubeadm.Workloads} ready"),
            ("Secrets", kubeadm.Secrets is { } secrets ? $"{secrets} read" : "NOT readable"),
            (
                "probe",
                kubeadm.Probe switch
                {
                    ProbeResult.Passed => "a new pod resolved a Service and reached it",
                    ProbeResult.Failed => "FAILED: see the findings",
                    _ => "NOT checked: see the findings",
                }
            ),
            .. kubeadm.VolumesNotRestored.Count == 0
                ? []
                : new[] { ("volumes NOT restored", $"{kubeadm.VolumesNotRestored.Count}") },
        ];

    private static IEnumerable<(string, string)> Lines(ServicesObservation services) =>
        services.Groups.Select(group =>
            ($"{group.Role} services", $"ready on {string.Join(", ", group.Hosts.DefaultIfEmpty("no host"))}")
        );

    private static IEnumerable<(string, string)> Lines(LoadBalancerObservation balancer) =>
        [
            (
                "load balancer",
                $"{balancer.Proven} of {HumanText.Count(balancer.Routes, "route")} of {balancer.Address} proven, "
                    + $"{HumanText.Count(balancer.Backends, "backend")} simulated"
            ),
        ];
}
