using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Rebuild;
using Dr.Recovery.Running;

namespace Dr.Distributions.Recovery;

/// <summary>Waits for the machines to send heartbeats, and gives each the labels and taints of the node that it replaces.</summary>
internal sealed class NodesAction(RebuildSession session) : IStepAction
{
    // The distribution sets these from the node's own settings.
    private static readonly string[] s_roles =
    [
        .. ((string[])["control-plane", "master", "etcd"]).Select(role => NodeRoles.LabelPrefix + role),
    ];

    public string Name => DistributionSteps.Nodes;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var api = await session.ConnectAsync(context, cancellationToken);
        var pending = session.Nodes.Select(host => host.Name).ToList();
        var poll = new Poll(api.Clock, session.ReadyTimeout) { Progress = context.Report };
        do
        {
            foreach (
                var name in pending.Intersect(await Heartbeats.ReadAsync(api, context.Plan, cancellationToken)).ToList()
            )
            {
                if (await TakeOverAsync(api, name, cancellationToken))
                {
                    pending.Remove(name);
                }
            }

            poll.Report($"no heartbeat yet: {string.Join(", ", pending.DefaultIfEmpty("none"))}");
        } while (pending.Count > 0 && await poll.NextAsync(cancellationToken));

        // The verification reports each of them.
        return StepOutcome.Of(
            pending.Count == 0 ? "all send heartbeats" : $"no heartbeat from {string.Join(", ", pending)}"
        );
    }

    /// <returns>False if it must be tried again.</returns>
    private async Task<bool> TakeOverAsync(ApiClient api, string host, CancellationToken cancellationToken)
    {
        var name = new ObjectName(ApiTypes.Nodes, null, host);
        var old = session.Cluster.Node(session.Inventory.RequiredDistribution.PredecessorOf(host));
        if (old is null || old.Name == host)
        {
            return true;
        }

        if (await api.FindAsync(name, cancellationToken) is not { } node)
        {
            return false;
        }

        var labels = old
            .Labels.Where(label => !s_roles.Contains(label.Key) && node.Label(label.Key) is null)
            .ToDictionary();
        var taints = node.ListAt("spec", "taints")
            .UnionBy(
                old.Taints.Where(taint => !s_roles.Contains(taint.TextAt("key"))),
                taint => (taint.TextAt("key"), taint.TextAt("effect"))
            );
        try
        {
            var metadata = new { ResourceVersion = node.TextAt("metadata", "resourceVersion"), Labels = labels };
            await api.PatchAsync(name, new { Metadata = metadata, Spec = new { Taints = taints } }, cancellationToken);
            return true;
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Conflict)
        {
            return false;
        }
    }
}
