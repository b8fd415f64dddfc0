using Quartz;

namespace Dr.Service.Scheduling;

/// <summary>The scheduler's persistent storage.</summary>
internal interface IScheduleTables
{
    /// <summary>Recreates the tables, without triggers, if they were removed while the scheduler is running.</summary>
    Task RepairAsync(SchedulerException failure, CancellationToken cancellationToken);
}
