using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Restores the v2 keys, which snapshots do not include, and reads them back from every member.</summary>
internal sealed class V2KeysAction(HostSet hosts, RestoreSetup setup, RestoreSource source) : IStepAction
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    public string Name => EtcdSteps.V2Keys;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (!context.Plan.RequiredEtcd.ServesV2)
        {
            return StepOutcome.Of("not written back", NotServed(context.Plan));
        }

        var tree = await V2KeysSource.ReadAsync(source, cancellationToken);
        using var cluster = new RestoredCluster(context.Plan.Inventory, hosts, setup.Clock);
        var within = QuorumAction.ReadyWithin(setup, context.Plan);
        var members = await cluster.AwaitAsync(cluster.Quorum, within, cancellationToken);
        await cluster.RequireQuorumAsync(members, context.Plan, cancellationToken);
        var startedAt = setup.Clock.GetTimestamp();
        await new V2Store(members[0].Connection, s_timeout).WriteAsync(tree, cancellationToken);
        var findings = await Task.WhenAll(
            members.Select(member => CompareAsync(tree, startedAt, member, cancellationToken))
        );
        var keys = tree.Nodes.Count(node => node.Value is not null);
        return StepOutcome.Of($"{keys} keys, read back from {members.Count} members", [.. findings.OfType<Finding>()]);
    }

    private async Task<Finding?> CompareAsync(
        V2Tree written,
        long since,
        RestoredMember member,
        CancellationToken cancellationToken
    )
    {
        var store = new V2Store(member.Connection, s_timeout);
        // A member returns what it has applied, which may lag briefly.
        var missing = await new Poll(setup.Clock, s_timeout, s_pause).UntilAsync(
            FindMissingAsync,
            key => key is null,
            cancellationToken
        );
        return missing is null
            ? null
            : new Finding(
                Severity.Critical,
                Codes.Etcd.V2Differs,
                member.Entry.Name,
                $"{member.Entry.Name} does not have {missing} of the v2 store as it was captured",
                "check its log and the network between the members"
            );

        async Task<string?> FindMissingAsync()
        {
            var there = await store.ReadAsync(cancellationToken);
            // Keys with a short TTL may have expired by now.
            return written.After(setup.Clock.GetElapsedTime(since)).FirstMissingIn(there)?.Key;
        }
    }

    private static Finding NotServed(RestorePlan plan) =>
        new(
            Severity.Warning,
            Codes.Etcd.V2Lost,
            "etcd",
            "the cluster kept keys in the v2 store, and the restored members do not serve it: flannel finds no network there",
            !plan.Kind.IsSandboxed
                ? "restore with etcd 3.4 or 3.5, or let flannel keep its networks elsewhere (`--kube-subnet-mgr`)"
                : "name the folder of an etcd 3.5 under clusters[].proof.binaries.etcd in dr.yaml; or remove the cluster's v2 keys, if nothing uses them any more"
        );
}
