using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Machines.Planning;
using Dr.Sources.MySql.Planning;

namespace Dr.Application.Recovery;

/// <summary>Refuses a rehearsal that is not isolated from the real cluster.</summary>
internal sealed class RehearsalPreflightAction(HostSet hosts, RestoreSource source) : IStepAction
{
    public string Name => RehearsalSteps.Preflight;

    // Hours may pass between a failure and the resume, and the networks may have been reconnected in that time.
    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        var before = context.Before;
        // From then on, the rehearsal's own members and servers may answer at the addresses of the real ones.
        if (before is not null && (context.HadStarted(EtcdSteps.Start) || context.HadStarted(ServicesSteps.Start)))
        {
            return before;
        }

        var preflight = new RehearsalPreflight(hosts, source) { IsResumed = before is not null };
        var findings = await preflight.RunAsync(
            plan.Inventory,
            [plan.MySql?.Target.Address, plan.Objects?.Target.Server],
            plan.Accepted,
            cancellationToken
        );
        if (before is not null)
        {
            // Handled separately because a resume cannot accept more findings than its plan does.
            return findings.FirstOrDefault(finding => finding.Severity == Severity.Critical) is { } opened
                ? throw new DrException(ErrorCode.Failed, opened.Message, opened.Hint)
                : before;
        }

        new PreflightReport(findings).RefuseCritical("the rehearsal");
        return StepOutcome.Of(
            findings.Count > 0 ? "NOT isolated from the real cluster, as accepted"
                : plan.Inventory.Hosts.Count == 0
                    ? "writes into no known server of the real cluster; no machine was named that could try to reach it"
                : "isolated from the real cluster",
            findings
        );
    }
}
