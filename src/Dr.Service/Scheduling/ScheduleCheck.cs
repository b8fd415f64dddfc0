using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Modules.Checks;
using Dr.Service.Work;

namespace Dr.Service.Scheduling;

/// <summary>Finds schedules that are valid cron expressions and never fire, such as 30 February or a past year.</summary>
internal static class ScheduleCheck
{
    public static IEnumerable<CheckItem> FindFailures(ClusterOptions cluster, DateTimeOffset now) =>
        from timed in ClusterTimes.Of(cluster).All
        where timed.Times.Next(now) is null
        select new CheckItem(
            "schedule",
            cluster.Name.ToString(),
            Passed: false,
            $"schedule.{KeyOf(timed.Kind)} matches no time in the future",
            "correct the day, month or year, or write `never` to turn it off",
            ErrorCode.Usage
        );

    private static string KeyOf(JobKind kind) => kind == JobKind.Prove ? "proof" : kind.Word();
}
