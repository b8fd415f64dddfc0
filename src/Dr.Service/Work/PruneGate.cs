using System.Collections.Concurrent;

namespace Dr.Service.Work;

/// <summary>
/// Keeps the prune and the proof of a cluster apart in this instance. A proof takes no lease, and would fail on a pack that the prune has
/// just replaced.
/// </summary>
internal sealed class PruneGate
{
    // A hung job must not stop the other kind, and a job that waits longer would count as silent.
    private static readonly TimeSpan s_longestWait = TimeSpan.FromMinutes(20);

    private readonly ConcurrentDictionary<ClusterName, SemaphoreSlim> _gates = new();

    public async Task<T> RunAsync<T>(ClusterName cluster, Func<Task<T>> work, CancellationToken cancellationToken)
    {
        var gate = _gates.GetOrAdd(cluster, _ => new(1));
        var hasEntered = await gate.WaitAsync(s_longestWait, cancellationToken);
        try
        {
            return await work();
        }
        finally
        {
            if (hasEntered)
            {
                gate.Release();
            }
        }
    }
}
