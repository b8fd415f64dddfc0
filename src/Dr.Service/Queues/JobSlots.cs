using Dr.Application.Configuration;
using Dr.Service.Work;
using Dr.Sources.Volumes.Capture;

namespace Dr.Service.Queues;

/// <summary>Limits concurrent jobs in this process, across the main queue and the fallback queue.</summary>
internal sealed class JobSlots(DrConfiguration configuration)
{
    private readonly Dictionary<string[], SemaphoreSlim> _byQueues = ByQueues(configuration.Service, hasVolumes: true)
        .ToDictionary(places => places.Queues, places => new SemaphoreSlim(places.AtOnce));

    /// <summary>The groups of queues that share slots, each in priority order and with its number of slots.</summary>
    public static IReadOnlyList<(string[] Queues, int AtOnce)> ByQueues(ServiceOptions options, bool hasVolumes) =>
        [
            ([JobQueue.Captures], options.AtOnce),
            ([JobQueue.Points], options.AtOnce),
            ([JobQueue.Proofs, JobQueue.Rehearsals], options.ProofsAtOnce),
            .. hasVolumes ? [([JobQueue.Volumes], NamespaceBackups.MaxRunning)] : Array.Empty<(string[], int)>(),
        ];

    public SemaphoreSlim Of(JobItem item) =>
        _byQueues.Single(places => places.Key.Contains(JobQueue.QueueOf(item))).Value;
}
