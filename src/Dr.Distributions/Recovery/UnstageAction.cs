using Dr.Distributions.Planning;
using Dr.Infrastructure.Hosts;
using Dr.Recovery.Running;

namespace Dr.Distributions.Recovery;

/// <summary>Removes the first server's copy of the datastore, which holds every Secret.</summary>
internal sealed class UnstageAction(RebuildSession session) : IStepAction
{
    public string Name => DistributionSteps.Unstage;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        await new HostFiles(session.Hosts[session.FirstServer.Name]).RemoveAsync(
            DistributionSteps.StagedFile(context.Plan),
            cancellationToken
        );
        return StepOutcome.Of("removed");
    }
}
