using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Freezes the containers of pods with the cgroup freezer. The node thaws them after a time limit, or when Dr is lost.</summary>
internal sealed partial class PodFreeze(NodeSession session, TimeSpan limit) : IAsyncDisposable
{
    /// <exception cref="DrException">They are not frozen.</exception>
    public static async Task<PodFreeze> StartAsync(
        NodeProgram node,
        string space,
        IEnumerable<ClusterPod> pods,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var ids = pods.SelectMany(pod => pod.ContainerIds).Select(id => id.Split("://")[^1]).Distinct().ToList();
        if (ids.Count == 0 || !ids.TrueForAll(ContainerId().IsMatch))
        {
            throw new SourceUnavailableException(
                "no container of its pods is known to run",
                "run the backup again when its pod is running"
            );
        }

        var session = node.Start(new SessionOptions());
        try
        {
            await session.RequestAsync(new FreezeContainers(ids, limit, space), cancellationToken);
            return new PodFreeze(session, limit);
        }
        catch (NodeException exception)
        {
            await session.DisposeAsync();
            throw new SourceUnavailableException(
                $"its pods on {node.Host.Name} could not be frozen\n{exception.Reason}",
                "check that its pods are running and that Dr logs in as root or with sudo, then run the backup again",
                exception
            );
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    /// <returns>A finding for each freeze of the namespace's pods that a killed session has left. The node has ended those.</returns>
    public static async Task<IEnumerable<Finding>> FindAbandonedAsync(
        NodeProgram node,
        string space,
        CancellationToken cancellationToken
    )
    {
        var abandoned = await node.RequestAsync(new TakeAbandonedFreezes(space), cancellationToken);
        return abandoned.Times.Select(time => new Finding(
            Severity.Warning,
            Codes.Volumes.HookFailed,
            space,
            $"its pods on {node.Host.Name} stayed frozen after the pause of {HumanText.Time(time)}, because dr-node was killed; Dr has thawed them",
            "check the application, and find out what has killed dr-node on that node"
        ));
    }

    /// <exception cref="DrException">The node had thawed them already, or the session has ended.</exception>
    public async Task ThawAsync(CancellationToken cancellationToken)
    {
        try
        {
            await session.RequestAsync(new ThawContainers(), cancellationToken);
        }
        catch (NodeException exception) when (exception.Kind == FailureKind.Thawed)
        {
            throw new SourceUnavailableException(
                $"setting its last changes aside took longer than the pause of {HumanText.Duration(limit)}",
                "raise the timeout of its entry under volumes.pause in dr.yaml, or use a hook",
                exception
            );
        }
    }

    public ValueTask DisposeAsync() => session.DisposeAsync();

    [GeneratedRegex("^[0-9a-f]{64}$")]
    private static partial Regex ContainerId();
}
