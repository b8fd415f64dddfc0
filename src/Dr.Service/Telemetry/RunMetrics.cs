using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Dr.Errors;
using Dr.Service.Work;

namespace Dr.Service.Telemetry;

/// <summary>Counts the jobs that finished in this process.</summary>
internal sealed class RunMetrics : IJobObserver
{
    private readonly Counter<long> _runs;
    private readonly ConcurrentDictionary<(ClusterName, JobKind), TimeSpan> _took = new();

    public RunMetrics(IMeterFactory meters)
    {
        var meter = meters.Create(ServiceMetrics.MeterName);
        _runs = meter.CreateCounter<long>("dr_runs_total", null, "Finished jobs, by outcome");
        meter.CreateObservableGauge(
            "dr_run_duration_seconds",
            Durations,
            null,
            "Duration of the last job of each kind"
        );
    }

    public void Ended(JobOutcome outcome)
    {
        var cluster = outcome.Item.Cluster;
        var kind = outcome.Item.Kind;
        _took[(cluster, kind)] = outcome.EndedAt - outcome.StartedAt;
        _runs.Add(1, [.. Tags.Of(cluster, kind), new("outcome", OutcomeOf(outcome.Result.Code))]);
    }

    private IEnumerable<Measurement<double>> Durations() =>
        _took.Select(entry => new Measurement<double>(
            entry.Value.TotalSeconds,
            Tags.Of(entry.Key.Item1, entry.Key.Item2)
        ));

    private static string OutcomeOf(ErrorCode? code) =>
        code switch
        {
            null => "done",
            ErrorCode.Degraded => "degraded",
            ErrorCode.Cancelled or ErrorCode.LeaseHeld => "given-up",
            _ => "failed",
        };
}
