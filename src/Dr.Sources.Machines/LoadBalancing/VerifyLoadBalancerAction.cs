using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Services;

namespace Dr.Sources.Machines.LoadBalancing;

/// <summary>
/// Starts the load balancer if the run stopped it, and tests it. Problems are reported but do not block the restore, because data and
/// services can be restored while the load balancer is being fixed.
/// </summary>
internal sealed class VerifyLoadBalancerAction(HostSet hosts, TimeProvider clock) : IStepAction
{
    private const int LogLines = 8;

    public string Name => LoadBalancerPlanner.Verify;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var balancer = context.Plan.Inventory.RequiredLoadBalancer;
        var unproven = new LoadBalancerObservation(balancer.Address, balancer.Routes.Count, 0, 0);
        if (await StartAsync(context.Plan, cancellationToken) is { } failure)
        {
            return Outcome(unproven, [failure]);
        }

        var proof = new LoadBalancerProof(
            hosts,
            $"{context.Plan.Run}-{context.Attempt}",
            context.Plan.StartsServices ? Severity.Warning : Severity.Notice,
            clock,
            context.Report
        );
        try
        {
            var (seen, findings) = await proof.RunAsync(balancer, cancellationToken);
            return Outcome(seen, findings);
        }
        catch (DrException exception)
        {
            var why = LoadBalancerFindings.Unchecked(balancer.Address, exception.Message, exception.Hint);
            return Outcome(unproven, [why]);
        }
    }

    private static StepOutcome Outcome(LoadBalancerObservation seen, IReadOnlyList<Finding> findings) =>
        StepOutcome.With($"{seen.Proven} of {seen.Routes} routes proven", seen, findings);

    /// <summary>Null if the host is unreachable.</summary>
    private static async Task<string?> LogAsync(IHost host, ServiceNames services, CancellationToken cancellationToken)
    {
        try
        {
            var (tool, names) = ServiceTool.For(services)[^1];
            var log = await host.RunAsync(HostCommand.Shell(tool.Log, names[^1], $"{LogLines}"), cancellationToken);
            return $". The end of its log:\n{log.Output.TrimEnd()}";
        }
        catch (DrException)
        {
            // The preceding failure already reports this.
            return null;
        }
    }

    private async Task<Finding?> StartAsync(RestorePlan plan, CancellationToken cancellationToken)
    {
        if (LoadBalancerPlanner.Stopped(plan) is not { } services)
        {
            return null;
        }

        foreach (var entry in plan.Inventory.Hosts.Where(host => host.Roles.Contains(RoleNames.LoadBalancer)))
        {
            try
            {
                // Rancher's containers stay stopped, as in ServicesSteps.ToStart.
                var rancher = ServicesSteps.OfRancherAlone(entry, plan.Inventory.RequiredServices.Groups);
                var names = services with { Later = rancher.Containers };
                await ServiceTool.StartAsync(hosts[entry.Name], names, reconnect: true, cancellationToken);
            }
            catch (DrException exception)
            {
                var log = await LogAsync(hosts[entry.Name], services, cancellationToken);
                var failure = LoadBalancerFindings.NotRunning(entry.Name, $"{exception.Message}{log}");
                return log is null ? failure with { Hint = exception.Hint } : failure;
            }
        }

        return null;
    }
}
