using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Machines.Planning;

/// <summary>Plans the check of the load balancer. Facts in, plan out: no clock, no disk, no network.</summary>
public static class LoadBalancerPlanner
{
    /// <summary>The only step, and its action.</summary>
    public const string Verify = "load-balancer/verify";

    public static RestorePlan Add(RestorePlan plan)
    {
        var balancer = plan.Inventory.RequiredLoadBalancer;
        // Only these hosts must wait. This step stops one backend at a time, which does not affect other machines.
        var busy = plan
            .Inventory.Hosts.Where(host => IsOn(host.Name, plan.Inventory))
            .Select(host => PlanBarrier.PortsFree(host.Name));
        return plan.With(
            [Decided(plan, balancer)],
            [
                Step(balancer)
                    .AfterBarriers(
                        PlanBarrier.Checked,
                        PlanBarrier.Claimed,
                        PlanBarrier.ServicesStopped,
                        PlanBarrier.FilesPlaced
                    )
                    .BeforeBarriers([PlanBarrier.Finished, .. busy]),
            ]
        ) with
        {
            VerifiesLoadBalancer = true,
        };
    }

    /// <summary>The load balancer's own services, which the run stopped and must start before the check; null if it did not stop them.</summary>
    public static ServiceNames? Stopped(RestorePlan plan) =>
        plan.StartsServices
            ? plan
                .Inventory.RequiredServices.Groups.FirstOrDefault(group => group.Role == RoleNames.LoadBalancer)
                ?.Names
            : null;

    /// <summary>Whether the check involves the host: it runs the load balancer or a stand-in.</summary>
    public static bool IsOn(string host, Inventory inventory) =>
        inventory.Host(host).Roles.Contains(RoleNames.LoadBalancer)
        || inventory.RequiredLoadBalancer.Backends.Any(place => place.Host == host);

    private static Decision Decided(RestorePlan plan, LoadBalancerInventory balancer) =>
        new(
            "load balancer",
            $"{balancer.Address} is proven with stand-ins on {string.Join(", ", balancer.Backends)}",
            plan.StartsServices
                ? "their ports are free while the services are stopped; the stand-ins are removed before anything starts on these machines"
                : "services are left as they are: no stand-in can use a port that is in use, so less is proven"
        );

    private static RestoreStep Step(LoadBalancerInventory balancer) =>
        new(
            Verify,
            $"prove routes, headers, WebSockets and health checks of {balancer.Address}",
            [],
            "nothing is left; to be sure, run systemctl stop 'dr-echo-*' on the backends"
        );
}
