using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Modules.Restores;

/// <summary>Releases the run's claims on the hosts.</summary>
public sealed class HostReleaseAction(HostSet hosts) : IStepAction
{
    public string Name => HostSteps.Release;

    public bool RerunOnResume => true;

    public Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken) =>
        ReleaseAsync(
            context.Plan,
            context.Plan.Hosts,
            entry => new HostFiles(hosts[entry.Name]).RemoveAsync(HostSteps.ClaimFile(entry), cancellationToken)
        );

    /// <summary>A host that has died meanwhile keeps its claim. That does not affect what was restored on the others.</summary>
    public static async Task<StepOutcome> ReleaseAsync(
        RestorePlan plan,
        IEnumerable<HostEntry> entries,
        Func<HostEntry, Task> release
    )
    {
        var reported = await Task.WhenAll(entries.Select(entry => TryAsync(plan, entry, release)));
        var claimed = reported.OfType<Finding>().ToList();
        return StepOutcome.Of(
            claimed.Count == 0
                ? "the hosts are free"
                : $"all but {string.Join(" and ", claimed.Select(finding => finding.Subject))} are free",
            claimed
        );
    }

    /// <returns>A finding, or null if the host was released.</returns>
    private static async Task<Finding?> TryAsync(RestorePlan plan, HostEntry entry, Func<HostEntry, Task> release)
    {
        try
        {
            await release(entry);
            return null;
        }
        catch (HostException exception)
        {
            return new Finding(
                Severity.Warning,
                Codes.Host.NotReleased,
                entry.Name,
                $"{entry.Name} is still claimed by this run: {exception.Message}",
                $"once it can be reached, {plan.HowToRepeat("releases it")}"
            );
        }
    }
}
