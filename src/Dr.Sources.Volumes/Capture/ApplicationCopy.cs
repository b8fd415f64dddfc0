using System.Collections.Concurrent;
using Dr.Infrastructure.Wording;
using Dr.Modules.Sources;
using Dr.Runs;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Copies the volumes and the servers of one namespace, as of one moment. A volume that fails never costs another.</summary>
internal sealed class ApplicationCopy(
    SourceContext context,
    NodeCopies nodes,
    ServerFinder finder,
    ImageCopies images,
    CancellationToken cancellationToken
)
{
    private const int NodesAtOnce = 4;

    private readonly DateTimeOffset _startedAt = context.Clock.GetUtcNow();

    public async Task<List<CopyResult>> RunAsync(List<WantedVolume> volumes)
    {
        var servers = await finder.FindAsync(volumes, cancellationToken);
        var served = servers.Select(server => server.Data.Volume.Name).ToHashSet();
        var groups = ServerFinder
            .Group(
                volumes.ConvertAll(wanted => wanted with { SharesMoment = volumes.Count + servers.Count > 1 }),
                servers
            )
            .ConvertAll(group => new GroupCopy(
                nodes,
                finder,
                images,
                group,
                group.Exists(wanted => served.Contains(wanted.Volume.Name))
            ));
        try
        {
            return await SaveAsync(groups, await CopyAsync(groups));
        }
        finally
        {
            await Task.WhenAll(groups.Select(group => group.DisposeAsync().AsTask()));
        }
    }

    // The servers come last, so that their copies are close to the moment, and they need not keep their logs for long.
    private async Task<MomentResult> CopyAsync(List<GroupCopy> groups)
    {
        var served = groups.FindAll(group => group.HasServers);
        await ForEachAsync(groups.Except(served), StartAsync);
        await ForEachAsync(served, StartAsync);
        while (true)
        {
            var search = new NamespaceMoment(
                nodes,
                [.. groups.SelectMany(group => group.Copies)],
                _startedAt,
                context.Clock
            );
            var moment = await search.RunAsync(groups.SelectMany(group => group.FirstPasses), cancellationToken);
            var finished = new ConcurrentBag<bool>();
            await ForEachAsync(served, async (group, stop) => finished.Add(await group.FinishAsync(moment, stop)));
            if (!finished.Contains(false))
            {
                return moment;
            }

            // A server that is copied again needs a later moment, and so do the others. Each group gives up after a few attempts.
            await ForEachAsync(served, (group, stop) => group.ReadAsync(stop));
        }
    }

    private Task StartAsync(GroupCopy group, CancellationToken stop)
    {
        foreach (var wanted in group.Volumes)
        {
            context.Progress.Report(Started(wanted));
        }

        return group.ReadAsync(stop);
    }

    private async Task<List<CopyResult>> SaveAsync(List<GroupCopy> groups, MomentResult moment)
    {
        var results = new ConcurrentBag<CopyResult>();
        await ForEachAsync(
            groups,
            async (group, stop) =>
            {
                foreach (var result in await group.SaveAsync(moment, stop))
                {
                    results.Add(result);
                    context.Progress.Report(Ended(result));
                }
            }
        );
        return [.. results];
    }

    /// <summary>Several nodes work side by side, each on one group at a time.</summary>
    private Task ForEachAsync(IEnumerable<GroupCopy> groups, Func<GroupCopy, CancellationToken, Task> step) =>
        Parallel.ForEachAsync(
            groups.GroupBy(group => group.Volumes[0].Node),
            new ParallelOptions { MaxDegreeOfParallelism = NodesAtOnce, CancellationToken = cancellationToken },
            async (ofNode, stop) =>
            {
                foreach (var group in ofNode)
                {
                    await step(group, stop);
                }
            }
        );

    private static RunEvent Started(WantedVolume wanted) =>
        new(
            $"volumes/{wanted.Volume.Name}",
            RunEventKind.Started,
            $"copy {wanted.Volume.Name} from {wanted.Node ?? "its node"}"
        );

    private static RunEvent Ended(CopyResult result)
    {
        var (kind, text) = result switch
        {
            { IsUnused: true } => (RunEventKind.Ended, "not used yet"),
            { IsCurrent: true } => (RunEventKind.Ended, "not used since its last snapshot"),
            { IsRemoved: true } => (RunEventKind.Ended, "released"),
            { Problem: null, Fresh: { } fresh } => (
                RunEventKind.Ended,
                $"{HumanText.Count(fresh.Files, "file")}, {HumanText.Size(fresh.Bytes)}, {HumanText.Size(fresh.AddedBytes)} added; {fresh.DescribeConsistency()}"
            ),
            _ => (RunEventKind.Failed, result.Problem!.Message.Replace("\n", ": ", StringComparison.Ordinal)),
        };
        return new RunEvent($"volumes/{result.Name}", kind, text);
    }
}
