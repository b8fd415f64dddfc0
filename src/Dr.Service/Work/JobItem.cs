namespace Dr.Service.Work;

/// <summary>One job.</summary>
/// <param name="DueAt">Part of its identity: a job that has been done since this time is not repeated.</param>
/// <param name="Part">For <see cref="JobKind.Volumes"/>, a namespace. For a backup, <see cref="FollowUp"/>. Null for the whole job.</param>
internal sealed record JobItem(ClusterName Cluster, JobKind Kind, DateTimeOffset DueAt, string? Part = null)
{
    /// <summary>A point with the volumes that the last backup has copied, or is still copying.</summary>
    public const string FollowUp = "follow-up";

    /// <summary>Null unless the job captures one.</summary>
    public string? Namespace => Kind == JobKind.Volumes ? Part : null;

    /// <summary>Equal for two jobs of which only one may run at a time.</summary>
    public (ClusterName, JobKind, string?) Key => (Cluster, Kind, Namespace);

    public string Subject => Namespace is null ? $"{Cluster}" : $"{Cluster}/{Namespace}";

    public override string ToString() => $"{(Kind == JobKind.Volumes ? "volume backup" : Kind.Word())} of {Subject}";
}
