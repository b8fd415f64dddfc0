using Dr.Findings;
using Dr.Service.Work;

namespace Dr.Service.Api;

/// <summary>What this service does, did since it was started, and will do.</summary>
/// <param name="Findings">What is wrong with the service itself.</param>
/// <param name="Kinds">What can be asked for now.</param>
internal sealed record ApiWork(
    IReadOnlyList<ApiRunning> Running,
    IReadOnlyList<ApiEnded> Ended,
    IReadOnlyList<ApiDue> Next,
    IReadOnlyList<Finding> Findings,
    IReadOnlyList<WorkKind> Kinds
);
