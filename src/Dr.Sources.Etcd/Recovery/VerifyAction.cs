using System.Text.Json;
using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Json;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Verifies the restored cluster against the file. Runs all checks, and reports each problem as a finding.</summary>
internal sealed class VerifyAction(HostSet hosts, RestoreSetup setup) : IStepAction
{
    private const string ClusterId = "clusterId";

    public string Name => EtcdSteps.Verify;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        var expected = context.Facts<ExpectedState>(EtcdSteps.Inspect);
        using var cluster = new RestoredCluster(plan.Inventory, hosts, setup.Clock);
        var healthy = await cluster.AwaitAsync(
            cluster.Members.Count,
            QuorumAction.ReadyWithin(setup, plan),
            cancellationToken
        );
        await cluster.RequireQuorumAsync(healthy, plan, cancellationToken);
        var findings = new List<Finding>(await cluster.UnhealthyAsync(plan, cancellationToken));
        var id = $"{(await healthy[0].Connection.GetStatusAsync(cancellationToken)).Header.ClusterId:x16}";
        var examination = new ClusterExamination(plan, expected, healthy, findings, setup.Clock)
        {
            Proven = ProvenBefore(context, id),
        };
        var settings = await SettingsCheck.RunAsync(plan, healthy, hosts, cancellationToken);
        var observation = await examination.RunAsync(cancellationToken) with { Settings = settings };
        findings.AddRange(SettingsComparison.Findings(settings ?? []));
        var outcome = StepOutcome.With(Describe(observation), observation, findings);
        outcome.Facts![ClusterId] = id;
        return outcome;
    }

    // The ID is compared because another run may have restored a different cluster after the hosts were released.
    private static EtcdObservation? ProvenBefore(StepContext context, string id) =>
        context
            .Earlier.Where(entry => entry.Step == context.Step.Id)
            .Select(entry => entry.Outcome?.Facts)
            .Where(facts => (string?)facts?[ClusterId] == id)
            .Select(facts => facts.Deserialize<EtcdObservation>(DrJson.Line))
            .FirstOrDefault(seen => seen?.Hash is not null && seen.Healthy == seen.Members);

    private static string Describe(EtcdObservation seen) =>
        $"{seen.Healthy}/{seen.Members} healthy, leader {seen.Leader ?? "unknown"}, "
        + (seen.Hash is { } hash ? $"hash {hash} as computed from the file" : "hash not confirmed");
}
