using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.NodeAccess;
using Dr.Recovery.Running;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.Services;

/// <summary>Fails if a host lacks a service that it must start. Runs before anything is stopped.</summary>
internal sealed class ServicesPreflightAction(HostSet hosts, KeyFacts? keys) : IStepAction
{
    public string Name => ServicesSteps.Preflight;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var report = await ServicesPreflight.RunAsync(hosts, context.Plan.Inventory, keys, cancellationToken);
        report.RefuseCritical();
        return StepOutcome.Of("nothing is missing");
    }
}
