using Dr.Service.Work;

namespace Dr.Service.Api;

/// <summary>A scheduled job.</summary>
internal sealed record ApiDue(ClusterName Cluster, JobKind Kind, DateTimeOffset At)
{
    public static ApiDue Of(JobItem item) => new(item.Cluster, item.Kind, item.DueAt);
}
