using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Service.Alerts;
using Dr.Service.Logging;
using Dr.Service.Work;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Quartz;

namespace Dr.Service.Scheduling;

/// <summary>Maintains the scheduler's triggers. They come only from dr.yaml; the database records missed firings.</summary>
/// <param name="tables">Null if the schedule is in memory.</param>
internal sealed class Timetable(
    DrConfiguration configuration,
    JobCapabilities abilities,
    ISchedulerFactory schedulers,
    TimeProvider clock,
    AlertDispatcher alerts,
    ILogger<Timetable> logger,
    IScheduleTables? tables = null
) : BackgroundService
{
    private static readonly JobKey s_job = new("falls-due");
    private static readonly TimeSpan s_checkInterval = TimeSpan.FromMinutes(5);

    private static IJobDetail Job => JobBuilder.Create<FallsDueJob>().WithIdentity(s_job).StoreDurably().Build();

    /// <exception cref="DrException">An expression has no time at all (<see cref="ErrorCode.Usage"/>).</exception>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var cluster in configuration.Clusters)
        {
            ReportEnded(cluster);
        }

        await ArrangeAsync(await schedulers.GetScheduler(cancellationToken), cancellationToken);
        await base.StartAsync(cancellationToken);
    }

    /// <summary>A cluster's next scheduled jobs, soonest first. Jobs that follow another job have no time and are omitted.</summary>
    public IReadOnlyList<JobItem> Next(ClusterOptions cluster)
    {
        var now = clock.GetUtcNow();
        return
        [
            .. Scheduled(cluster)
                .Select(pair => (pair.Kind, At: pair.Times.Next(now)))
                .Where(pair => pair.At is not null)
                .Select(pair => new JobItem(cluster.Name, pair.Kind, pair.At!.Value))
                .OrderBy(item => item.DueAt),
        ];
    }

    /// <summary>Repairs the schedule after a clock error or a manual change. The next poll retries anything that fails.</summary>
    public async Task InspectAsync(CancellationToken cancellationToken)
    {
        try
        {
            var scheduler = await schedulers.GetScheduler(cancellationToken);
            if (await scheduler.GetJobDetail(s_job, cancellationToken) is null)
            {
                await ArrangeAsync(scheduler, cancellationToken);
                alerts.Found(Pauses.Lost("was deleted or written over"));
            }

            // Written even if it exists, to detect a database that is readable but not writable.
            await scheduler.AddJob(Job, new AddJobOptions { Replace = true }, cancellationToken);
            await BringBackAsync(scheduler, cancellationToken);
            alerts.Over(Codes.Work.DatabaseAway);
        }
        catch (SchedulerException exception)
        {
            if (tables is not null)
            {
                await tables.RepairAsync(exception, cancellationToken);
            }
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(s_checkInterval, clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            await InspectAsync(stoppingToken);
        }
    }

    /// <summary>Synchronizes the triggers with dr.yaml. An unchanged trigger keeps its next firing time.</summary>
    private async Task ArrangeAsync(IScheduler scheduler, CancellationToken cancellationToken)
    {
        await scheduler.AddJob(Job, new AddJobOptions { Replace = true }, cancellationToken);
        var wanted = configuration.Clusters.SelectMany(TriggersOf).ToList();
        foreach (var trigger in wanted)
        {
            var stored = await scheduler.GetTrigger(trigger.Key, cancellationToken);
            if (!IsSame(stored, trigger) || IsPutOff(stored, trigger))
            {
                await scheduler.ScheduleJob(trigger, ScheduleJobOptions.Replacing, cancellationToken);
            }
        }

        var known = await scheduler.GetTriggerKeys(GroupMatcher<TriggerKey>.AnyGroup(), cancellationToken);
        var gone = known.Except(wanted.Select(trigger => trigger.Key)).ToList();
        await scheduler.UnscheduleJobs(gone, cancellationToken);
    }

    /// <summary>Resets triggers postponed by a clock that was ahead. Other differences may come from an instance with a newer dr.yaml.</summary>
    private async Task BringBackAsync(IScheduler scheduler, CancellationToken cancellationToken)
    {
        foreach (var trigger in configuration.Clusters.SelectMany(TriggersOf))
        {
            var stored = await scheduler.GetTrigger(trigger.Key, cancellationToken);
            if (IsSame(stored, trigger) && IsPutOff(stored, trigger))
            {
                await scheduler.ScheduleJob(trigger, ScheduleJobOptions.Replacing, cancellationToken);
            }
        }
    }

    private IEnumerable<(JobKind Kind, CronTimes Times)> Scheduled(ClusterOptions cluster) =>
        ClusterTimes.Of(cluster).All.Where(pair => abilities.Has(cluster, pair.Kind));

    private IEnumerable<ITrigger> TriggersOf(ClusterOptions cluster) =>
        Scheduled(cluster)
            .Where(pair => pair.Times.Next(clock.GetUtcNow()) is not null)
            .Select(pair =>
                TriggerBuilder
                    .Create(clock)
                    .ForJob(s_job)
                    .WithIdentity(pair.Kind.StoredName(), cluster.Name.ToString())
                    .WithCronSchedule(
                        pair.Times.Expression,
                        cron =>
                            cron.WithMisfireInstruction(
                                cluster.Schedule.MakesUpMissed
                                    ? CronTriggerMisfireInstruction.FireAndProceed
                                    : CronTriggerMisfireInstruction.DoNothing
                            )
                    )
                    .Build()
            );

    // A date in the past was once valid, and must not prevent the service from running.
    private void ReportEnded(ClusterOptions cluster)
    {
        var now = clock.GetUtcNow();
        foreach (var (kind, times) in Scheduled(cluster).Where(pair => pair.Times.Next(now) is null))
        {
            if (times.Last(now) is null)
            {
                throw new DrException(
                    ErrorCode.Usage,
                    $"the schedule of cluster {cluster.Name} specifies a time that never occurs: {times.Expression} ({kind})",
                    $"correct it under schedule in {configuration.File}, or write `never`"
                );
            }

            logger.ScheduleOver($"{cluster.Name}", $"{kind}", $"{times.Expression}");
        }
    }

    private static bool IsSame(ITrigger? stored, ITrigger wanted) =>
        stored is ICronTrigger one
        && wanted is ICronTrigger other
        && one.CronExpressionString == other.CronExpressionString
        && one.TimeZone.Id == other.TimeZone.Id
        && one.MisfireInstruction == other.MisfireInstruction;

    // A clock that was ahead has postponed the next firing until that date.
    private bool IsPutOff(ITrigger? stored, ITrigger wanted) =>
        stored?.NextFireTimeUtc > wanted.GetFireTimeAfter(clock.GetUtcNow() + ClockSkew.Tolerated);
}
