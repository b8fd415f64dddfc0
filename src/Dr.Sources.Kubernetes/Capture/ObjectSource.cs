using Dr.Capture;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.KubernetesApi;
using Dr.Runs;
using Dr.Sources.Kubernetes.Git;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Capture;

/// <summary>
/// The objects of one cluster, split into a generic tree and a deployment tree. Secrets are never requested. Each type is listed at
/// its own point in time. A type that cannot be listed is reported and skipped.
/// </summary>
/// <param name="cluster">The deployment's name.</param>
/// <param name="scratch">A local folder for lists that are too large to keep in memory.</param>
public sealed class ObjectSource(
    ClusterConnectionOptions connection,
    ObjectCaptureOptions options,
    ExportRules rules,
    ClusterName cluster,
    string scratch,
    IProgress<RunEvent> progress,
    TimeProvider clock
) : ISource
{
    public string Name => ObjectsFacts.SourceName;

    public async Task<ICapture> BeginAsync(CancellationToken cancellationToken)
    {
        var startedAt = clock.GetUtcNow();
        var (client, plan) = await progress.StepAsync(
            $"{Name}/discover",
            "discover the API types",
            () => DiscoverAsync(cancellationToken),
            found => $"{found.Plan.Types.Count} types to export"
        );
        var paths = new TreePaths(cluster);
        var exporter = new ObjectExporter(rules.Rules, options.Leaks, paths);
        var lists = new OrderedLists(new TypeReader(client, exporter, scratch), options.Lists);
        var commits = options.Git is { } git ? new TreeCommits(git, cluster, new ScratchStream(scratch), clock) : null;
        var artifact = new ObjectArtifact(plan, lists, paths, scratch, commits?.Tar, progress);
        return new ObjectCapture(client, plan, exporter, artifact, commits, options, rules, startedAt);
    }

    private async Task<(ApiClient Client, TypePlan Plan)> DiscoverAsync(CancellationToken cancellationToken)
    {
        var client = await ApiClient.ConnectAsync(connection, clock, cancellationToken);
        try
        {
            return (client, await TypePlan.DiscoverAsync(client, cancellationToken));
        }
        catch
        {
            client.Dispose();
            throw;
        }
    }
}
