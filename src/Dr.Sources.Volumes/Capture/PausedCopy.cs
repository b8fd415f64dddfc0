using Dr.Errors;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Repeats the copy of some volumes of one node while their pods are frozen.</summary>
internal static class PausedCopy
{
    /// <param name="first">The results of the first pass.</param>
    /// <returns>The results of the last pass. If that fails, those of the first, with the reason.</returns>
    public static async Task<List<CopyResult>> RunAsync(
        NodeCopies nodes,
        List<CopyResult> first,
        CancellationToken cancellationToken
    )
    {
        // Several volumes were read one after another, so each may be unchanged and they may still not match.
        if (first is [{ Scan.IsUnchanged: true }])
        {
            return first;
        }

        try
        {
            var last = await CopyFrozenAsync(nodes, first, cancellationToken);
            last.ForEach(RequireUnchanged);
            return last;
        }
        catch (DrException exception) when (GroupCopy.IsExpected(exception))
        {
            return first.ConvertAll(result => result with { PauseFailure = exception });
        }
    }

    private static async Task<List<CopyResult>> CopyFrozenAsync(
        NodeCopies nodes,
        List<CopyResult> first,
        CancellationToken cancellationToken
    )
    {
        var copy = await nodes.OnAsync(first[0].Fresh!.Node);
        var pods = await nodes.ReadPodsAsync(first.Select(result => result.Name));
        RequireOnNode(pods, copy.Host.Name);

        var last = new List<CopyResult>();
        var limit = first.Min(result => result.Wanted.Pause!.Timeout);
        await using var freeze = await PodFreeze.StartAsync(copy.Node.Backup.Program, pods, limit, cancellationToken);
        foreach (var result in first)
        {
            last.Add(await copy.RepeatAsync(result, cancellationToken) with { IsPaused = true });
        }

        await freeze.ThawAsync(cancellationToken);
        return last;
    }

    private static void RequireOnNode(List<ClusterPod> pods, string node)
    {
        if (pods.Find(pod => pod.IsRunning && pod.Node != node) is { } other)
        {
            throw new SourceUnavailableException(
                $"the pod {other.Name} uses it on another node, and Dr pauses the pods of one node only",
                "use a hook for this volume"
            );
        }
    }

    private static void RequireUnchanged(CopyResult result)
    {
        if (result.Fresh is null || !result.Scan.IsUnchanged)
        {
            throw result.Problem
                ?? new SourceUnavailableException(
                    "its files changed while its pods were frozen",
                    "find the process outside these pods that writes to the volume, or use a hook"
                );
        }
    }
}
