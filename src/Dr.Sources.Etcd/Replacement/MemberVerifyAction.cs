using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;

namespace Dr.Sources.Etcd.Replacement;

/// <summary>Verifies that all members serve, hold the same keys and see a test write.</summary>
internal sealed class MemberVerifyAction(HostSet hosts, RestoreSetup setup) : IStepAction
{
    public string Name => MemberSteps.Verify;

    public string Phase => Phases.Verify;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        using var cluster = new RestoredCluster(plan.Inventory, hosts, setup.Clock);
        var healthy = await cluster.AwaitAsync(cluster.Members.Count, setup.ReadyWithinFor(plan), cancellationToken);
        await cluster.RequireQuorumAsync(healthy, plan, cancellationToken);
        var findings = new List<Finding>(await cluster.UnhealthyAsync(plan, cancellationToken));
        using var running = RunningMembers.Of(plan, setup.Clock);
        var survey = await running.SurveyAsync(cancellationToken);
        var (verdict, unhashed) = await running.CompareAsync(survey, cancellationToken);
        findings.AddRange(unhashed);
        findings.AddRange(Differing(survey, verdict));
        findings.AddRange(Strangers(plan, survey));
        await new CanaryWrite(plan, healthy, setup.Clock).RunAsync(Alarms(survey), findings, cancellationToken);
        var leader = survey.Members.FirstOrDefault(member => member.Id == survey.LeaderId)?.Label;
        var agree = findings.Count == 0;
        var settings = await SettingsCheck.RunAsync(plan, healthy, hosts, cancellationToken);
        findings.AddRange(SettingsComparison.Findings(settings ?? []));
        var observation = new EtcdObservation(
            cluster.Members.Count,
            healthy.Count,
            plan.RequiredMember.Revision,
            survey.AnsweringVoters.Max(member => member.Status!.Revision),
            leader,
            agree ? verdict.Agreed.Hash : null
        )
        {
            Settings = settings,
        };
        return StepOutcome.With(
            $"{healthy.Count}/{cluster.Members.Count} healthy, leader {leader ?? "unknown"}"
                + (agree ? $", hash {verdict.Agreed.Hash} on all" : ""),
            observation,
            findings
        );
    }

    private static IEnumerable<Finding> Differing(Survey survey, HashVerdict verdict) =>
        verdict.Differing.Select(hash => new Finding(
            Severity.Critical,
            Codes.Etcd.HashMismatch,
            survey.Members.First(member => member.Id == hash.MemberId).Label,
            $"its keys at revision {hash.Revision} differ from the majority's ({hash.Hash:x8} instead of {verdict.Agreed.Hash:x8})",
            "its data is damaged; replace it too: `dr-restore replace MEMBER --in-place --inventory FILE`"
        )
        {
            IsDamage = true,
        });

    private static IEnumerable<Finding> Strangers(RestorePlan plan, Survey survey) =>
        survey
            .Members.Where(member =>
                plan.Inventory.RequiredEtcd.Members.All(known =>
                    !member.PeerUrls.Contains(EtcdPlanner.Text(known.PeerUrl))
                )
            )
            .Select(member => new Finding(
                Severity.Warning,
                Codes.Etcd.MemberUnknown,
                member.Label,
                $"the cluster lists {member.Label}, and the inventory does not",
                "remove it if it is a leftover: `etcdctl member remove`; else add it to the inventory"
            ));

    private static IReadOnlyList<string> Alarms(Survey survey) =>
        [
            .. survey
                .Members.SelectMany(member => member.Alarms)
                .Concat(survey.Alarms)
                .Select(alarm => alarm.ToString().ToUpperInvariant())
                .Distinct(),
        ];
}
