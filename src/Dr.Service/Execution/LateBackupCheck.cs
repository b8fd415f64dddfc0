using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Protection;
using Dr.Schedules;
using Dr.Service.Scheduling;
using Dr.Service.Work;

namespace Dr.Service.Execution;

/// <summary>Reports a late backup, so that a missed night is visible even after it has been made up for.</summary>
internal static class LateBackupCheck
{
    public static IReadOnlyList<Finding> Of(
        JobItem item,
        ClusterOptions cluster,
        ClusterProtection? seen,
        DateTimeOffset now
    )
    {
        // Nothing can be missed before the first point.
        if (item.Kind != JobKind.Backup || seen?.Newest is not { } newest)
        {
            return [];
        }

        var before = newest.Point.StartedAt;
        // protection.rpo-missed ends with the next proof, so it is never sent if the service was down.
        // The grace period is needed because, with an RPO of one day, every nightly backup is a few seconds late.
        var isTooLate = now - before > cluster.Objective.RecoveryPoint + DueJob.Grace;
        var missed = ClusterTimes.Of(cluster).Backup?.CountBetween(before, now) ?? 0;
        // missed is 0 for a second backup that replaces a damaged point.
        if (missed == 0 || (!isTooLate && now - item.DueAt < DueJob.Grace))
        {
            return [];
        }

        return
        [
            new Finding(
                isTooLate ? Severity.Warning : Severity.Notice,
                Codes.Schedule.Late,
                item.Cluster.ToString(),
                $"{HumanText.Count(missed, "scheduled time")} passed since the last point of {HumanText.Time(before)}; "
                    + $"one catch-up backup was due at {HumanText.Time(item.DueAt)} and started at {HumanText.Time(now)}",
                "check the service log for the cause of the delay"
            ),
        ];
    }
}
