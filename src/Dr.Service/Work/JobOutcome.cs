using Dr.Errors;

namespace Dr.Service.Work;

/// <summary>How and when a job ended.</summary>
internal sealed record JobOutcome(JobItem Item, DateTimeOffset StartedAt, DateTimeOffset EndedAt, JobResult Result)
{
    /// <summary>The job produced a valid result.</summary>
    public bool IsGood => Result.Code is null or ErrorCode.Degraded;

    /// <summary>No result and no error: another run is doing the job, or it will be restarted.</summary>
    public bool IsGivenUp => Result.Code is ErrorCode.Cancelled or ErrorCode.LeaseHeld;
}
