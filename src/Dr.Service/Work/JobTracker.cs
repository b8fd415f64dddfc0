using System.Collections.Concurrent;
using Dr.Errors;

namespace Dr.Service.Work;

/// <summary>The running and finished jobs of this process, for display and alerts. The store is the record of results.</summary>
internal sealed class JobTracker(IEnumerable<IJobObserver> observers)
{
    // Two weeks for three clusters, or the last night for many.
    private const int Remembered = 200;
    private readonly ConcurrentDictionary<(ClusterName, JobKind, string?), RunningJob> _running = new();
    private readonly ConcurrentQueue<JobOutcome> _ended = new();

    // Only the last of each namespace, or they would displace all other jobs within hours.
    private readonly ConcurrentDictionary<string, JobOutcome> _ofNamespaces = new();

    /// <summary>Longest running first.</summary>
    public IReadOnlyList<RunningJob> Running => [.. _running.Values.OrderBy(work => work.StartedAt)];

    /// <summary>Newest first.</summary>
    public IReadOnlyList<JobOutcome> Ended =>
        _ofNamespaces.IsEmpty
            ? [.. _ended.Reverse()]
            : [.. _ended.Reverse().Concat(_ofNamespaces.Values).OrderByDescending(outcome => outcome.EndedAt)];

    /// <summary>The job reports its progress to the returned object until <see cref="End"/>.</summary>
    /// <exception cref="LeaseHeldException">The same job is already running for the cluster.</exception>
    public RunningJob Begin(JobItem item, DateTimeOffset now)
    {
        var running = new RunningJob(item, now, step => Notify(observer => observer.Progressed(item, step)));
        if (!_running.TryAdd(item.Key, running))
        {
            throw new LeaseHeldException($"the {item} is already running here", "wait for it to finish");
        }

        Notify(observer => observer.Started(item, now));
        return running;
    }

    public void End(JobOutcome outcome)
    {
        _running.TryRemove(outcome.Item.Key, out _);
        // An abandoned job in the list would look like a problem.
        if (outcome is { IsGivenUp: false, Item.Namespace: not null })
        {
            _ofNamespaces[outcome.Item.Subject] = outcome;
            foreach (var old in _ofNamespaces.ToArray().OrderByDescending(pair => pair.Value.EndedAt).Skip(Remembered))
            {
                _ofNamespaces.TryRemove(old);
            }
        }
        else if (!outcome.IsGivenUp)
        {
            _ended.Enqueue(outcome with { Result = Interned(outcome.Item, outcome.Result) });
        }

        while (_ended.Count > Remembered)
        {
            _ended.TryDequeue(out _);
        }

        Notify(observer => observer.Ended(outcome));
    }

    // An export may repeat the same findings for a thousand objects every night, and weeks of outcomes are kept.
    private JobResult Interned(JobItem item, JobResult result)
    {
        var before = _ended.LastOrDefault(outcome =>
            outcome.Item.Cluster == item.Cluster && outcome.Item.Kind == item.Kind
        );
        var known = before?.Result.Findings.ToHashSet() ?? [];
        return result with
        {
            Findings =
            [
                .. result.Findings.Select(finding => known.TryGetValue(finding, out var same) ? same : finding),
            ],
        };
    }

    private void Notify(Action<IJobObserver> report)
    {
        foreach (var observer in observers)
        {
            report(observer);
        }
    }
}
