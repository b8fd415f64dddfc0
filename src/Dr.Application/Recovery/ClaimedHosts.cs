using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Application.Recovery;

/// <summary>Frees the hosts of a run that has not finished, and that no process works on.</summary>
public static class ClaimedHosts
{
    /// <summary>Leaves out those that cannot be reached.</summary>
    public static Task ReleaseAsync(RestorePlan plan, TimeProvider clock, CancellationToken cancellationToken)
    {
        var hosts = HostSet.Of(plan.Inventory, clock);
        return HostReleaseAction.ReleaseAsync(plan, plan.Hosts, ReleaseOneAsync);

        async Task ReleaseOneAsync(HostEntry entry)
        {
            var files = new HostFiles(hosts[entry.Name]);
            if (HostClaim.Parse(await files.FindAsync(HostSteps.ClaimFile(entry), cancellationToken))?.Run == plan.Run)
            {
                await files.RemoveAsync(RunCopy.FileOn(entry, plan.Run), cancellationToken);
                await files.RemoveAsync(HostSteps.ClaimFile(entry), cancellationToken);
            }
        }
    }
}
