using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Capture;

/// <summary>Finds the values that would withhold an export under <c>leaks: block</c>. Stores nothing.</summary>
internal static class BlockingLeaks
{
    private const int MaxReported = 50;

    public static async Task<IReadOnlyList<Finding>> FindAsync(
        ApiClient client,
        ExportRules rules,
        ClusterName cluster,
        string scratch,
        CancellationToken cancellationToken
    )
    {
        var plan = await TypePlan.DiscoverAsync(client, cancellationToken);
        var exporter = new ObjectExporter(rules.Rules, LeakPolicy.Block, new TreePaths(cluster));
        var lists = new OrderedLists(new TypeReader(client, exporter, scratch), atOnce: 1);
        var found = new List<Finding>();
        await foreach (var export in lists.ReadAsync(plan.Types, cancellationToken))
        {
            using (export)
            {
                var blocking = export.Leaks.Where(leak => leak.Outcome == LeakOutcome.Blocks);
                found.AddRange(blocking.Take(MaxReported - found.Count).Select(leak => leak.ToFinding()));
            }
        }

        return found;
    }
}
