using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Databases;

/// <summary>A node on which Dr copies databases.</summary>
/// <param name="Step">The step of the namespace's capture, for progress.</param>
internal sealed record SessionHost(NodeBackup Backup, string Step, TimeProvider Clock)
{
    /// <summary>For what cannot show progress, such as a database's own backup tool.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromHours(6);

    public IHost Host => Backup.Restic.Host;

    /// <summary>For each step of a session.</summary>
    public TimeSpan Timeout => Backup.Timeout ?? DefaultTimeout;

    /// <summary>Dr's own directory on the node.</summary>
    public string Folder => Backup.Restic.Folder;

    /// <summary>Stores entries of a session's directory.</summary>
    public Task<StoredPart> StoreAsync(
        NodeSession session,
        IReadOnlyList<string> names,
        CancellationToken cancellationToken
    ) => StoredPart.StoreAsync(Backup, Step, session.Directory, names, cancellationToken);
}

/// <summary>The directory that a <see cref="NodeSession"/> works in. The session may use half of its free space.</summary>
/// <param name="Process">Whose root the directory is in; null for the node's.</param>
/// <param name="Needed">The bytes that the session is expected to use; null if it uses none, and free space does not matter.</param>
internal sealed record SessionDisk(int? Process, string Directory, long? Needed)
{
    /// <summary>The kubelet may watch this disk, and evict pods if it runs low.</summary>
    public bool IsNodeDisk { get; init; } = true;

    /// <summary>The most that it may use of a pod's temporary space; null for any other directory. Memory is never used.</summary>
    public long? Limit { get; init; }
}
