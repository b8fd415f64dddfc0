using Dr.Errors;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Finds restored servers in their pods, and logs in as a backup does.</summary>
internal sealed class RunningServers(EngineCatalog engines, TargetNodes nodes, ClusterStorage cluster)
{
    public List<ClusterPod> PodsOf(PlannedServer server) =>
        [.. cluster.Pods.Where(pod => !pod.IsHelper && pod.Claims.Contains(server.Claim))];

    /// <returns>The node of its running pod, if the inventory does not say how to log in there. Otherwise null.</returns>
    public string? FindUnknownNode(PlannedServer server) =>
        PodsOf(server)
            .Find(pod =>
                pod is { IsRunning: true, Node: { } node }
                && nodes.Allowed?.Contains(node) == false
                && ClusterStorage.IsReady(cluster.Nodes.GetValueOrDefault(node))
            )
            ?.Node;

    /// <exception cref="DrException">It does not run, or refuses the login.</exception>
    public async Task<IServerLogin> LogInAsync(PlannedServer server, CancellationToken cancellationToken)
    {
        var pods = PodsOf(server).FindAll(pod => pod is { IsRunning: true, IsEnding: false });
        foreach (var pod in pods)
        {
            var survey = new ServerSurvey(await nodes.InstallNodeProgramAsync(pod.Node!), engines, cluster, null);
            var found = await survey.RunAsync(
                cluster.Volumes.Where(volume => pod.Claims.Contains(volume.Name)),
                cancellationToken
            );
            if (
                found.Find(running =>
                    running.Data.Volume.Name == server.Claim && running.Data.Path == server.Database.Path
                ) is
                { } own
            )
            {
                return await own.LogInAsync(cancellationToken);
            }
        }

        throw new SourceUnavailableException(
            pods is [var first, ..]
                ? $"no server runs on {server.Claim} in the pod {first.Name}"
                : $"no running pod uses {server.Claim}",
            "read the events and the log of its pod"
        );
    }
}
