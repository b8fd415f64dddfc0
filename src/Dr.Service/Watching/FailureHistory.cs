using System.Collections.Concurrent;
using System.Text.Json;
using Dr.Application.Configuration;
using Dr.Json;
using Dr.Protection;
using Dr.Runs;
using Dr.Service.Logging;
using Dr.Service.Work;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Watching;

/// <summary>Keeps the failed backups of this instance across restarts, because they may leave nothing in the store. For display only.</summary>
internal sealed class FailureHistory(DrConfiguration configuration, TimeProvider clock, ILogger<FailureHistory> log)
    : IJobObserver
{
    // A month of failed nights.
    public const int Kept = 30;

    // By job, because the next backup of a cluster may begin before the end of the last one is reported.
    private readonly ConcurrentDictionary<JobItem, StepLog> _running = new();
    private readonly ConcurrentDictionary<ClusterName, IReadOnlyList<FailedBackup>> _failures = new();

    /// <summary>Newest first.</summary>
    public IReadOnlyList<FailedBackup> Of(ClusterName cluster) => _failures.GetOrAdd(cluster, Read);

    public void Started(JobItem item, DateTimeOffset at)
    {
        if (item.Kind == JobKind.Backup)
        {
            _running[item] = new StepLog();
        }
    }

    public void Progressed(JobItem item, RunEvent step)
    {
        if (_running.TryGetValue(item, out var steps))
        {
            steps.Add(step, clock.GetUtcNow());
        }
    }

    public void Ended(JobOutcome outcome)
    {
        if (outcome.Item.Kind != JobKind.Backup)
        {
            return;
        }

        var cluster = outcome.Item.Cluster;
        _running.TryRemove(outcome.Item, out var steps);
        if (outcome is { IsGood: false, IsGivenUp: false })
        {
            Write(cluster, _failures[cluster] = Add(Of(cluster), outcome, steps?.Lines ?? []));
        }
    }

    private static List<FailedBackup> Add(
        IReadOnlyList<FailedBackup> before,
        JobOutcome outcome,
        IReadOnlyList<StepLogLine> lines
    )
    {
        var last = before.Count > 0 ? before[0] : null;
        var cause = StepLog.Shorten(outcome.Result.Text);
        var hint = outcome.Result.Hint;
        var failure = new FailedBackup(
            (last?.Number ?? 0) + 1,
            1,
            outcome.StartedAt,
            outcome.EndedAt,
            cause,
            hint,
            lines
        );
        // The retries of one night must not displace earlier nights.
        return last?.Cause == cause && Nights.DateOf(last.StartedAt) == Nights.DateOf(failure.StartedAt)
            ? [failure with { Number = last.Number, Attempts = last.Attempts + 1 }, .. before.Skip(1)]
            : [failure, .. before.Take(Kept - 1)];
    }

    private string FileOf(ClusterName cluster) =>
        Path.Combine(configuration.State, "nights", "failures", $"{cluster}.json");

    private IReadOnlyList<FailedBackup> Read(ClusterName cluster)
    {
        try
        {
            var read = File.Exists(FileOf(cluster))
                ? JsonSerializer.Deserialize<FailedBackup?[]>(File.ReadAllBytes(FileOf(cluster)), DrJson.Options)
                : null;
            // The serializer does not reject null in a list.
            return [.. (read ?? []).OfType<FailedBackup>().Where(failure => failure.Log.All(line => line is not null))];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            log.NightsForgotten(cluster.ToString(), exception.Message);
            return [];
        }
    }

    private void Write(ClusterName cluster, IReadOnlyList<FailedBackup> failures)
    {
        var file = FileOf(cluster);
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllBytes($"{file}.new", DrJson.ToBytes(failures));
            File.Move($"{file}.new", file, overwrite: true);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            log.NightsForgotten(cluster.ToString(), exception.Message);
        }
    }
}
