using System.Text.Json.Serialization;

namespace Dr.Protection;

/// <summary>The last good state of a claim or a cluster that was deleted, emptied or replaced.</summary>
/// <param name="Name"><c>NAMESPACE/CLAIM</c>, or the name of the cluster.</param>
/// <param name="Why">What has happened to it, in a few words.</param>
/// <param name="Backup">From which it can be restored.</param>
/// <param name="Until">Null if it stays until it is restored or released.</param>
public sealed record KeptState(string Name, string Why, ApplicationBackup Backup, DateTimeOffset? Until)
{
    /// <summary>A claim of that name exists, with other data or without backups.</summary>
    public bool Exists { get; init; }

    /// <summary>It is a claim that is kept with its replaced cluster.</summary>
    [JsonIgnore]
    public bool IsOfReplacedCluster { get; init; }
}
