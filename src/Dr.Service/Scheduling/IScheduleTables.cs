using Quartz;

namespace Dr.Service.Scheduling;

/// <summary>Where a scheduler keeps what it knows.</summary>
internal interface IScheduleTables
{
    /// <summary>For a scheduler that runs, when somebody has taken its tables away: makes them anew, without any times.</summary>
    /// <param name="failure">What the scheduler said.</param>
    Task MendAsync(SchedulerException failure, CancellationToken cancellationToken);
}
