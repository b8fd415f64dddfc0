using Dr.Distributions.Planning;
using Dr.Errors;
using Dr.Findings;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Distributions.Recovery;

/// <summary>Pauses the run until the user has reset and started the servers, and one of them serves the API.</summary>
internal sealed class StartAction(RebuildSession session) : IStepAction
{
    public string Name => DistributionSteps.Start;

    // The server that answered may be down by now.
    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var why = $"the machines are prepared, and {session.Cluster.Name} must now restore and start the cluster";
        if (context.Attempt > 1)
        {
            try
            {
                var (server, api) = await ServerLogin.FindAsync(session.Inventory, session.Clock, cancellationToken);
                api.Dispose();
                return StepOutcome.With(
                    $"the API server of {server.Name} answers",
                    new AnsweringServer(server.Name),
                    []
                );
            }
            catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
            {
                // Printing the reset again could make the user discard a cluster that has been running.
                if (context.Before is not null)
                {
                    throw;
                }

                why = $"no API server answers ({exception.Message}); skip the commands that have succeeded";
            }
        }

        var prepared = session.Nodes.ToDictionary(
            host => host.Name,
            host => context.Facts<PreparedMachine>(RestoreStep.IdOn(host.Name, DistributionSteps.Prepare))
        );
        throw new RunPausedException(context.Plan.Run, why, new ManualCommands(session, context.Plan, prepared).List())
        {
            Findings =
            [
                .. context
                    .Ended.Values.SelectMany(outcome => outcome.Findings)
                    .Where(finding => finding.IsDegrading || finding.Code == Codes.Kubeadm.FileKept),
            ],
        };
    }
}
