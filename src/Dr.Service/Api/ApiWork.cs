using Dr.Findings;
using Dr.Service.Work;

namespace Dr.Service.Api;

/// <summary>The running jobs, the jobs finished since the service started, and the scheduled jobs.</summary>
/// <param name="Findings">Problems of the service itself.</param>
/// <param name="Kinds">The jobs that can be started on request.</param>
internal sealed record ApiWork(
    IReadOnlyList<ApiRunning> Running,
    IReadOnlyList<ApiEnded> Ended,
    IReadOnlyList<ApiDue> Next,
    IReadOnlyList<Finding> Findings,
    IReadOnlyList<JobKind> Kinds
);
