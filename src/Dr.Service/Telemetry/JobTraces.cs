using System.Collections.Concurrent;
using System.Diagnostics;
using Dr.Runs;
using Dr.Service.Work;

namespace Dr.Service.Telemetry;

/// <summary>One trace per job, with a span for each step.</summary>
internal sealed class JobTraces(TimeProvider clock) : IJobObserver, IDisposable
{
    public const string SourceName = "Dr";
    private readonly ActivitySource _source = new(SourceName);
    private readonly ConcurrentDictionary<string, Activity> _works = new();
    private readonly ConcurrentDictionary<(string Work, string Step), Activity> _steps = new();

    public void Started(JobItem item, DateTimeOffset at)
    {
        var kind = item.Kind.Word();
        if (Start(kind, default, at) is { } work)
        {
            _works[item.ToString()] = work.SetTag("dr.cluster", item.Cluster.ToString());
        }
    }

    public void Progressed(JobItem item, RunEvent step)
    {
        if (step.Kind == RunEventKind.Started && _works.TryGetValue(item.ToString(), out var work))
        {
            if (Start(step.Step, work.Context, clock.GetUtcNow()) is { } started)
            {
                _steps[(item.ToString(), step.Step)] = started.SetTag("dr.title", step.Text);
            }
        }
        else if (
            step.Kind is RunEventKind.Ended or RunEventKind.Failed
            && _steps.TryRemove((item.ToString(), step.Step), out var ended)
        )
        {
            End(ended, clock.GetUtcNow(), step.Kind == RunEventKind.Failed ? step.Text : null);
        }
    }

    public void Ended(JobOutcome outcome)
    {
        foreach (var (key, _) in _steps.Where(entry => entry.Key.Work == outcome.Item.ToString()))
        {
            if (_steps.TryRemove(key, out var step))
            {
                End(step, outcome.EndedAt, "the job ended before this step finished");
            }
        }

        if (_works.TryRemove(outcome.Item.ToString(), out var work))
        {
            work.SetTag("dr.result", outcome.Result.Text).SetTag("dr.point", outcome.Result.Point?.ToString());
            End(work, outcome.EndedAt, outcome.IsGood ? null : outcome.Result.Text);
        }
    }

    public void Dispose() => _source.Dispose();

    // Steps run concurrently, so none may become the parent of its caller's next activity.
    private Activity? Start(string name, ActivityContext parent, DateTimeOffset at)
    {
        var around = Activity.Current;
        Activity.Current = null;
        var activity = _source.StartActivity(name, ActivityKind.Internal, parent, startTime: at);
        Activity.Current = around;
        return activity;
    }

    private static void End(Activity activity, DateTimeOffset at, string? failure)
    {
        var around = Activity.Current;
        activity.SetStatus(failure is null ? ActivityStatusCode.Ok : ActivityStatusCode.Error, failure);
        activity.SetEndTime(at.UtcDateTime);
        activity.Stop();
        Activity.Current = around;
    }
}
