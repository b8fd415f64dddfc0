using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.Services;

/// <summary>The services other than etcd: stopped before anything changes, and started once their dependencies are restored.</summary>
internal sealed class ServicesRestore(RestoreSetup setup) : IRestorePart
{
    public string Name => RestoreParts.Services;

    public RestorePlan AddDefaults(RestorePlan plan) => plan with { StartsServices = false };

    public Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    ) => ServicesPreflight.RunAsync(HostSet.Of(inventory, setup.Clock), inventory, source?.Keys, cancellationToken);

    public Task<RestorePlan> PlanAsync(RestorePlan plan, RestoreSource source, CancellationToken cancellationToken) =>
        Task.FromResult(ServicesPlanner.Add(plan));

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source)
    {
        var hosts = HostSet.Of(plan.Inventory, setup.Clock);
        return
        [
            new ServicesPreflightAction(hosts, plan.Parts.Contains(RestoreParts.Keys) ? source.Keys : null),
            new WithoutDeadWorkers(new StopServicesAction(hosts)),
            new WithoutDeadWorkers(new StartServicesAction(hosts, setup.Clock)),
        ];
    }

    public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) =>
        [
            new RestoreItem(Name, Name).Require(
                report.Services?.Groups.Sum(group => group.Hosts.Count)
                    == plan.Steps.Count(step => step.Action == ServicesSteps.Start),
                "they are not ready on every host"
            ),
        ];

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries)
    {
        var ended = entries
            .Where(entry => entry.Outcome?.Findings.Any(IsNotStarted) != true)
            .Select(entry => entry.Step)
            .ToHashSet();
        return report with
        {
            Services = new ServicesObservation([
                .. plan.Inventory.RequiredServices.Groups.Select(group => new StartedGroup(
                    group.Role,
                    [
                        .. plan
                            .Inventory.Hosts.Select(host => host.Name)
                            .Where(host => ended.Contains(ServicesSteps.StartOf(group.Role, host))),
                    ]
                )),
            ]),
        };
    }

    private static bool IsNotStarted(Finding finding) =>
        finding.Code is Codes.Services.NotStarted or Codes.Services.NotReady;
}
