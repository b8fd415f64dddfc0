using Dr.Infrastructure.Wording;
using Dr.Infrastructure.Yaml;
using Dr.Json;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Machines.LoadBalancing;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Preflight;
using Dr.Sources.Machines.Services;

namespace Dr.Sources.Machines;

/// <summary>What a restore does to hosts: it measures them, stops and starts services, and checks the load balancer. Nothing is captured.</summary>
public sealed class MachinesModule : ISourceModule
{
    public string Name => RestoreParts.Services;

    public IReadOnlyList<PartDefinition> Definitions =>
        [
            new(RestoreParts.Services)
            {
                Order = 60,
                IsStored = false,
                UsesHosts = true,
            },
            new(RestoreParts.LoadBalancer)
            {
                Order = 70,
                Section = "loadBalancer",
                IsStored = false,
                UsesHosts = true,
            },
        ];

    public IReadOnlyList<(string Prefix, string Page)> Runbooks =>
        [
            ("api.", "whole-cluster-lost.md"),
            ("docker.", "whole-cluster-lost.md"),
            ("host.", "whole-cluster-lost.md"),
            ("load-balancer.", "rancher-server-lost.md"),
            ("network.", "whole-cluster-lost.md"),
            ("services.", "whole-cluster-lost.md"),
        ];

    public Inventory ReadInventory(YamlSection root, Inventory inventory) =>
        inventory with
        {
            Services = ServicesSection.Read(root, inventory.Hosts),
            LoadBalancer = LoadBalancerSection.Read(root.Section("loadBalancer"), inventory.Hosts),
            Hardware = HardwareSection.Hardware(root, inventory.Hosts),
            Versions = HardwareSection.Versions(root.Section("versions")),
        };

    public Inventory TakeOver(Inventory planned, Inventory here) =>
        (planned.LoadBalancer, here.LoadBalancer) is ({ } balancer, { } own)
            ? planned.AskedAs(here) with
            {
                LoadBalancer = balancer with { Ca = own.Ca },
            }
            : planned.AskedAs(here);

    // The services are not compared, because a plan keeps only those that it starts.
    public Inventory? Correct(Inventory planned, Inventory given) =>
        DrJson.AreEqual(planned.LoadBalancer, given.LoadBalancer)
        && DrJson.AreEqual(planned.Hardware, given.Hardware)
        && DrJson.AreEqual(planned.Versions, given.Versions)
            ? planned.AskedAs(given)
            : null;

    public IReadOnlyList<IRestorePart> Parts(RestoreSetup setup) =>
        [new ServicesRestore(setup), new LoadBalancerRestore(setup)];

    public IHostMeasurer CreateHostMeasurer(RestoreSetup setup) => new HostMeasurer(setup);

    public IEnumerable<ReportLines> Describe(RestoreReport report) =>
        [
            Section(RestoreParts.Services, report.Services is { } services ? Lines(services) : []),
            Section(RestoreParts.LoadBalancer, report.LoadBalancer is { } balancer ? Lines(balancer) : []),
        ];

    private static ReportLines Section(string part, IEnumerable<(string Name, string Value)> lines) =>
        new(part, lines) { Checked = lines.Select(line => $"{line.Name} {line.Value}") };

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
