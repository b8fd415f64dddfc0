using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.LoadBalancing;

/// <summary>The load balancer part of a restore. It is proven while its backend services are stopped.</summary>
internal sealed class LoadBalancerRestore(RestoreSetup setup) : IRestorePart
{
    public string Name => RestoreParts.LoadBalancer;

    public RestorePlan AddDefaults(RestorePlan plan) => plan with { VerifiesLoadBalancer = false };

    /// <summary>Read-only, so it starts no stand-ins.</summary>
    public async Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    )
    {
        var balancer = inventory.RequiredLoadBalancer;
        var client = new LoadBalancerClient(balancer, setup.Clock);
        var route = balancer.Routes[0];
        var answers = await Task.WhenAll(
            ((bool[])[true, false]).Select(async isSecure =>
                (
                    Port: client.Port(isSecure),
                    Answer: await client.AskAsync(isSecure, route.Host, route.Path, cancellationToken)
                )
            )
        );
        return new PreflightReport([
            // On new machines the load balancer does not run until the restore starts it.
            .. answers
                .Where(answer => answer.Answer.IsUnanswered)
                .Select(result =>
                    LoadBalancerFindings.NoAnswer(balancer, result.Port, result.Answer.Description) with
                    {
                        Severity = Severity.Notice,
                    }
                ),
            .. client.Refusals.Select(refusal =>
                LoadBalancerFindings.Certificate(refusal.Key, refusal.Value) with
                {
                    Severity = Severity.Warning,
                }
            ),
            new Finding(
                Severity.Notice,
                Codes.LoadBalancer.OnlyLooked,
                balancer.Address,
                "routes, headers, WebSockets and health checks of the load balancer are proven by a run, not by the preflight",
                "to prove only these, run `dr-restore run POINT --inventory FILE --only load-balancer,services`; it stops all services of FILE meanwhile"
            ),
        ]);
    }

    public Task<RestorePlan> PlanAsync(RestorePlan plan, RestoreSource source, CancellationToken cancellationToken) =>
        Task.FromResult(LoadBalancerPlanner.Add(plan));

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source) =>
        [new VerifyLoadBalancerAction(HostSet.Of(plan.Inventory, setup.Clock), setup.Clock)];

    public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) =>
        report.LoadBalancer is { } balancer
            ?
            [
                new RestoreItem(Name, Name).AtBest(
                    balancer.Proven == balancer.Routes ? ItemState.Reached : ItemState.NotChecked,
                    $"{balancer.Proven} of {balancer.Routes} routes are proven"
                ),
            ]
            : [];

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries) =>
        report with
        {
            LoadBalancer = entries.FactsOf<LoadBalancerObservation>(LoadBalancerPlanner.Verify),
        };
}
