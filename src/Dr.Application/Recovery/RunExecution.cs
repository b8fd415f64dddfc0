using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Application.Recovery;

/// <summary>Executes the steps of a run while its hosts keep a copy of it. Releases the hosts if the run fails before its first change.</summary>
internal sealed class RunExecution(RestorePlan plan, RunFolder folder, RestoreSetup setup)
{
    public async Task<IReadOnlyList<JournalEntry>> ExecuteAsync(
        IReadOnlyList<IStepAction> actions,
        CancellationToken cancellationToken
    )
    {
        await using var copies = new RunCopies(plan, folder, setup, cancellationToken);
        try
        {
            var run = new RestoreRun(actions, setup.Clock, copies) { ReleaseHostsAsync = () => ReleaseAsync(copies) };
            var entries = await run.ExecuteAsync(plan, folder, copies.Token);
            await copies.RemoveAsync(cancellationToken);
            if (Directory.Exists(StepContext.CacheIn(folder.Path)))
            {
                Directory.Delete(StepContext.CacheIn(folder.Path), recursive: true);
            }

            return entries;
        }
        catch (DrException exception) when (copies.TakenOver)
        {
            throw new LeaseHeldException(
                $"another machine has taken {plan.Run} over; this one has stopped",
                $"continue there; {exception.Hint}"
            );
        }
        catch (DrException exception) when (copies.IsCutOff)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"no host of {plan.Run} can be reached, so another machine may take it over: this one has stopped\n{exception.Message}",
                exception.Hint,
                exception
            );
        }
    }

    private async Task<bool> ReleaseAsync(RunCopies copies)
    {
        if (copies.TakenOver || copies.IsCutOff)
        {
            return false;
        }
        await copies.RemoveAsync(CancellationToken.None);
        var hosts = HostSet.Of(plan.Inventory, setup.Clock);
        await HostReleaseAction.ReleaseAsync(
            plan,
            plan.Hosts,
            async entry =>
            {
                var files = new HostFiles(hosts[entry.Name]);
                var path = HostSteps.ClaimFile(entry);
                if (
                    HostClaim.Parse(await files.FindAsync(path, CancellationToken.None)) is { } claim
                    && claim.Run == plan.Run
                    && claim.By == HostClaim.NameFor(plan)
                )
                {
                    await files.RemoveAsync(path, CancellationToken.None);
                }
            }
        );
        return true;
    }
}
