using System.Globalization;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Runs;
using Dr.Schedules;
using Dr.Service.Queues;
using Dr.Service.Tests.Telemetry;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Testing;
using Dr.Testing.Servers;
using Hangfire;
using Microsoft.Extensions.DependencyInjection;
using Quartz;

namespace Dr.Service.Tests.Running;

/// <summary>Runs the whole service through unusual nights: scheduler, queue, reconciler and store.</summary>
/// <remarks>The store also makes a backup due, which would hide a trigger that does not fire. Only its trigger starts a check.</remarks>
public sealed class OddNightsTests : IAsyncDisposable
{
    private readonly HostLab _lab = new("odd-nights")
    {
        // why: Hangfire stamps jobs with the system clock. By the test's clock, every running job would be that of a dead instance
        Change = services =>
            services.AddSingleton(provider =>
                ActivatorUtilities.CreateInstance<JobQueue>(provider, TimeProvider.System)
            ),
    };

    private ClusterOptions Cluster => Get<DrConfiguration>().Clusters[0];

    [Theory, Slow]
    // after 01:59:59 comes 03:00
    [InlineData("2027-03-27T01:30Z", "2027-03-28T01:00Z", "2027-03-29T00:30Z")]
    // after 02:59:59 comes 02:00 again
    [InlineData("2027-10-30T00:30Z", "2027-10-31T00:30Z", "2027-11-01T01:30Z")]
    [InlineData("2028-02-28T01:30Z", "2028-02-29T01:30Z", "2028-03-01T01:30Z")]
    public async Task Half_past_two_in_Berlin_brings_one_backup_and_one_check_each_night(params string[] times)
    {
        var nights = times.Select(Time).ToList();
        await StartAsync(nights[0].AddHours(-12), "timeZone: Europe/Berlin");

        foreach (var night in nights)
        {
            await AwaitTriggersAsync(night);
            await PassToAsync(night);
            await AwaitWorkAsync(night);
            // in autumn, half past two occurs a second time
            await PassToAsync(night.AddHours(1));
        }

        Assert.Equal(nights, Done(JobKind.Backup));
        Assert.Equal(nights, Done(JobKind.Check));
    }

    [Fact]
    public async Task A_missed_night_is_skipped_if_so_configured_and_the_next_one_runs()
    {
        var missed = Time("2027-06-01T02:30Z");
        var next = missed.AddDays(1);
        await StartAsync(missed.AddHours(-12), "missed: skip");
        await AwaitTriggersAsync(missed);

        await PassToAsync(missed.AddHours(5));
        await AwaitTriggersAsync(next);
        await PassToAsync(next);

        await AwaitWorkAsync(next);
        Assert.Equal([next], Done(JobKind.Backup));
        Assert.Equal([next], Done(JobKind.Check));
    }

    public ValueTask DisposeAsync() => _lab.DisposeAsync();

    private async Task StartAsync(DateTimeOffset now, string policy)
    {
        _lab.Programs.Points.Clock.SetUtcNow(now);
        // why: a cluster without any point gets its first at once
        await _lab.PointAsync();
        await _lab.StartAsync(
            $"schedule: {{backup: 30 2 * * *, check: 30 2 * * *, drill: never, {policy}}}\n",
            works: [new GuardedBackup(_lab), new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask)]
        );
    }

    /// <summary>Sets the clock, and makes the scheduler and the reconciler read it.</summary>
    private async Task PassToAsync(DateTimeOffset time)
    {
        _lab.Programs.Points.Clock.SetUtcNow(time);
        await Get<ProtectionTracker>().RefreshAsync(Cluster, CancellationToken.None);
    }

    private Task AwaitTriggersAsync(DateTimeOffset next) => AwaitTriggersAsync($"at {next:u}", time => time == next);

    private async Task AwaitTriggersAsync(string when, Func<DateTimeOffset?, bool> isExpected)
    {
        var scheduler = await Get<ISchedulerFactory>().GetScheduler(CancellationToken.None);
        foreach (var kind in new[] { JobKind.Backup, JobKind.Check })
        {
            var key = new TriggerKey($"{kind}", $"{Cluster.Name}");
            await UntilAsync(
                $"the next {kind} is {when}",
                async () => isExpected((await scheduler.GetTrigger(key, CancellationToken.None))?.NextFireTimeUtc)
            );
        }
    }

    /// <summary>When each job of that kind was due, oldest first.</summary>
    private List<DateTimeOffset> Done(JobKind kind) =>
        [
            .. Get<JobTracker>()
                .Ended.Where(outcome => outcome.Item.Kind == kind)
                .Select(outcome => outcome.Item.DueAt)
                .Reverse(),
        ];

    private T Get<T>()
        where T : notnull => _lab.Host.Services.GetRequiredService<T>();

    private async Task AwaitWorkAsync(DateTimeOffset due)
    {
        await UntilAsync(
            $"backup and check of {due:u} were done",
            async () =>
            {
                // why: a late duplicate of the last backup may have blocked this one, and the five minutes to the next poll never pass
                await Get<ProtectionTracker>().RefreshAsync(Cluster, CancellationToken.None);
                return Done(JobKind.Backup).Intersect(Done(JobKind.Check)).Contains(due);
            }
        );
        // why: the next clock jump must not make a trigger miss its time, or find this check still in the queue
        await AwaitTriggersAsync($"after {due:u}", time => time > due);
        var queue = Get<JobStorage>().GetMonitoringApi();
        await UntilAsync(
            "the queue is empty",
            () => Task.FromResult(queue.GetStatistics() is { Enqueued: 0, Processing: 0 })
        );
    }

    // why the clock keeps running: a scheduler that went to sleep just as it was set would never wake. No faster than real time,
    // or a busy machine would miss the time
    private Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Waiting.UntilAsync(
            what,
            Waiting.WaitTimeout,
            _ =>
            {
                _lab.Programs.Points.Clock.Advance(TimeSpan.FromMilliseconds(25));
                return condition();
            },
            CancellationToken.None
        );

    private static DateTimeOffset Time(string text) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);

    /// <summary>Makes one point per due time, as the real backup job does.</summary>
    /// <remarks>A trigger may queue a backup that is done. If the clock jumps during its store poll, the poll times out and it starts.</remarks>
    private sealed class GuardedBackup(HostLab lab) : IClusterJob
    {
        public JobKind Kind => JobKind.Backup;

        public async Task<JobResult> DoAsync(
            ClusterOptions cluster,
            DateTimeOffset dueAt,
            IProgress<RunEvent> progress,
            CancellationToken cancellationToken
        )
        {
            var points = lab.Programs.Points;
            if ((await points.Catalog.ListAsync(cancellationToken)).HasPointSince(dueAt, points.Clock.GetUtcNow()))
            {
                throw new LeaseHeldException($"another run has just backed up {cluster.Name}", "no action is needed");
            }

            await lab.PointAsync();
            return new JobResult(null, "done");
        }
    }
}
