namespace Dr.Service.Work;

/// <summary>One job.</summary>
/// <param name="DueAt">Part of its identity: a job that has been done since this time is not repeated.</param>
internal sealed record JobItem(ClusterName Cluster, JobKind Kind, DateTimeOffset DueAt)
{
    public override string ToString() => $"{Kind.Word()} of {Cluster}";
}
