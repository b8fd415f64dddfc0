using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Measurements;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;

namespace Dr.Sources.Etcd.Replacement;

/// <summary>Measures the hosts that get a member. Leaves nothing there.</summary>
internal sealed class MemberPreflight(HostSet hosts, RestoreSetup setup)
{
    public async Task<PreflightReport> RunAsync(
        Inventory inventory,
        IReadOnlyList<string> replaced,
        CancellationToken cancellationToken
    )
    {
        var members = replaced.Select(inventory.RequiredEtcd.Required).ToList();
        var these = inventory with
        {
            Hosts = [.. members.Select(member => inventory.Host(member.Host))],
            Etcd = inventory.RequiredEtcd with { Members = members },
        };
        var preflight = new EtcdPreflight(hosts, setup, null);
        var report = await preflight.RunAsync(these, null, setup.RunsFolder, cancellationToken);
        var full = report.Findings.Where(PreflightRules.IsOfData).Select(finding => finding.Subject).ToHashSet();
        // A joining member fills an empty data directory without renaming it.
        return report with
        {
            Findings =
            [
                .. report.Findings.Where(finding =>
                    finding.Code != Codes.Etcd.DataMounted || full.Contains(finding.Subject)
                ),
            ],
        };
    }
}

/// <summary>Fails if the cluster cannot spare the member, or if its host is unsuitable.</summary>
internal sealed class MemberPreflightAction(HostSet hosts, MemberPreflight preflight, TimeProvider clock) : IStepAction
{
    public string Name => MemberSteps.Preflight;

    public string Phase => Phases.Check;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        var replaced = context.Plan.RequiredMember.Members;
        await HostClaim.RefuseOthersAsync(hosts, plan, cancellationToken);
        IReadOnlyList<string> names = [.. replaced.Select(member => member.Name)];
        IReadOnlyList<EtcdMemberEntry> joining = [.. names.Select(plan.Inventory.RequiredEtcd.Required)];
        using var running = RunningMembers.Of(plan, clock);
        var inspection = await running.InspectAsync(cancellationToken);
        MemberPlanner.Refuse(plan, joining, inspection);
        var ways = new PeerConnectivity(hosts, joining);
        // A listener left by a killed preflight holds the member's port, and would be mistaken for another program.
        await ways.CloseAsync(cancellationToken);
        var report = await preflight.RunAsync(plan.Inventory, names, cancellationToken);
        report.RefuseCritical();
        var blocked = await ways.FindBlockedAsync(
            plan.Run,
            plan.Inventory.RequiredEtcd.Members.Except(joining),
            inspection.Peers,
            cancellationToken
        );
        // These findings name a peer by its address, and the user names its host.
        var byAddress =
            from host in plan.Inventory.Hosts
            from entry in plan.Accepted
            where entry.EndsWith($"@{host.Name}", StringComparison.Ordinal)
            select $"{entry[..^host.Name.Length]}{host.Address}";
        var reach = new PreflightReport(Acceptance.Apply(blocked, [.. plan.Accepted, .. byAddress]));
        reach.RefuseCritical();
        return StepOutcome.Of(
            $"{inspection.Serving} of {inspection.Others} others serve; {string.Join(" and ", replaced.Select(member => member.Host))} fit",
            [.. report.Findings, .. reach.Findings, .. replaced.SelectMany(member => VersionApart(member, inspection))]
        );
    }

    private static IEnumerable<Finding> VersionApart(ReplacedMember member, LivingCluster running)
    {
        if (running.Source.ServerVersion is { } version && !member.Tools.Suits(version))
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Etcd.VersionApart,
                member.Name,
                $"etcd {member.Tools.Version} is more than one minor version from the others' {version}",
                "install the others' version there"
            );
        }
    }
}
