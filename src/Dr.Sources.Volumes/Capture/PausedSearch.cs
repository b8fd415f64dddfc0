using Dr.Errors;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Moments;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Searches the moment of a namespace while the pods of some volumes are frozen. Nothing is stored during that time.</summary>
internal sealed class PausedSearch(NodeCopies nodes, MomentSearch search, CancellationToken cancellationToken)
{
    // Another volume may have been busy, or the confirmation may have found a change without an event.
    private const int MaxPauses = 3;

    // For the volumes of other pods to stop changing.
    private static readonly TimeSpan s_limit = TimeSpan.FromMilliseconds(700);

    private readonly Dictionary<MomentVolume, (List<ClusterPod> Pods, TimeSpan Timeout)> _paused = [];

    /// <summary>The volumes whose pods it freezes.</summary>
    public IReadOnlyCollection<MomentVolume> Volumes => _paused.Keys;

    /// <summary>Why other volumes cannot be paused.</summary>
    public Dictionary<MomentVolume, DrException> Failures { get; } = [];

    public bool HasTried(MomentVolume volume) => _paused.ContainsKey(volume) || Failures.ContainsKey(volume);

    public async Task AddAsync(MomentVolume volume, VolumePause pause)
    {
        try
        {
            var pods = await nodes.ReadPodsAsync([volume.Name]);
            // The other node may still have writes in its cache.
            if (pods.Find(pod => pod.IsRunning && pod.Node != volume.Node.Host.Name) is { } other)
            {
                throw new SourceUnavailableException(
                    $"the pod {other.Name} uses it on another node, and Dr pauses the pods of one node only",
                    "use a hook for this volume"
                );
            }

            _paused[volume] = (pods, pause.Timeout);
        }
        catch (DrException exception) when (GroupCopy.IsExpected(exception))
        {
            Failures[volume] = exception;
        }
    }

    /// <inheritdoc cref="MomentSearch.FindAsync"/>
    public async Task<DateTimeOffset?> FindAsync(List<MomentVolume> volumes, IReadOnlyList<IServerCopy> servers)
    {
        try
        {
            var frozen = servers.Where(server => server.Server.Volumes.Any(IsFrozen)).ToList();
            for (var pause = 1; pause <= MaxPauses && volumes.TrueForAll(volume => volume.Failure is null); pause++)
            {
                await search.CatchUpAsync(volumes);
                // A frozen server does not answer, so it comes first.
                await search.MarkAsync(frozen);
                var moment = await WhileFrozenAsync(() =>
                    search.FindUnconfirmedAsync(volumes, [.. servers.Except(frozen)], s_limit)
                );
                if (moment is not null && await search.ConfirmAsync(volumes))
                {
                    return moment;
                }
            }
        }
        catch (DrException exception) when (GroupCopy.IsExpected(exception))
        {
            _paused.Keys.ToList().ForEach(volume => GiveUp(volume, exception));
        }

        return null;
    }

    /// <summary>Does nothing for a volume that is not paused.</summary>
    public void GiveUp(MomentVolume volume, DrException reason)
    {
        if (_paused.Remove(volume))
        {
            Failures[volume] = reason;
        }
    }

    /// <summary>Whether one of the pods that it freezes uses a volume.</summary>
    public bool IsFrozen(string volume) =>
        _paused.Values.Any(paused => paused.Pods.Exists(pod => pod.Claims.Contains(volume)));

    private async Task<DateTimeOffset?> WhileFrozenAsync(Func<Task<DateTimeOffset?>> findAsync)
    {
        var starts = _paused
            .GroupBy(pair => pair.Key.Node, pair => pair.Value)
            .Select(same =>
                PodFreeze.StartAsync(
                    same.Key.Backup.Program,
                    nodes.Namespace,
                    same.SelectMany(paused => paused.Pods),
                    same.Min(paused => paused.Timeout),
                    cancellationToken
                )
            )
            .ToList();
        try
        {
            var freezes = await Task.WhenAll(starts);
            var moment = await findAsync();
            await Task.WhenAll(freezes.Select(freeze => freeze.ThawAsync(cancellationToken)));
            return moment;
        }
        finally
        {
            await Task.WhenAll(
                starts
                    .Where(start => start.IsCompletedSuccessfully)
                    .Select(async start => await (await start).DisposeAsync())
            );
        }
    }
}
