using System.Collections.Concurrent;
using Dr.Runs;

namespace Dr.Service.Work;

/// <summary>A job running in this process, and its progress.</summary>
internal sealed class RunningJob(JobItem item, DateTimeOffset startedAt, Action<RunEvent> report) : IProgress<RunEvent>
{
    /// <summary>A job that reports no progress for this long may be stuck.</summary>
    /// <remarks>
    /// Other clusters wait for its slot, some for at most an hour (missed: skip). The job is not cancelled, because silence does not
    /// prove a hang: planning a large database, or a failed disk under etcd, takes as long.
    /// </remarks>
    public static readonly TimeSpan Silence = TimeSpan.FromMinutes(30);

    private readonly ConcurrentDictionary<string, RunEvent> _steps = new();
    private bool _hasMoved;

    public JobItem Item { get; } = item;

    public DateTimeOffset StartedAt { get; } = startedAt;

    /// <summary>The newest event of every step that has not ended.</summary>
    public IReadOnlyList<RunEvent> Steps => [.. _steps.Values.OrderBy(step => step.Step, StringComparer.Ordinal)];

    /// <summary>Whether the job has reported progress since the last call.</summary>
    public bool HasMoved() => Interlocked.Exchange(ref _hasMoved, false);

    public void Report(RunEvent value)
    {
        _hasMoved = true;
        report(value);
        if (value.Kind is RunEventKind.Ended or RunEventKind.Failed)
        {
            _steps.TryRemove(value.Step, out _);
            return;
        }

        // Only the first event of a step has its title.
        _steps.AddOrUpdate(
            value.Step,
            value,
            (_, before) => value with { Text = value.Text.Length > 0 ? value.Text : before.Text }
        );
    }
}
