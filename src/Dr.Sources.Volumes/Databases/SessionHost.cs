using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Databases;

/// <summary>A node on which Dr copies databases.</summary>
/// <param name="Timeout">For each step of a copy.</param>
internal sealed record SessionHost(NodeRestic Restic, GatewayRights Rights, TimeSpan Timeout, TimeProvider Clock)
{
    public IHost Host => Restic.Host;

    /// <summary>Dr's own directory on the node.</summary>
    public string Folder => Restic.Folder;

    /// <summary>Stores entries of a session's directory.</summary>
    public Task<StoredPart> StoreAsync(
        NodeSession session,
        IReadOnlyList<string> names,
        CancellationToken cancellationToken
    ) => StoredPart.StoreAsync(Restic, Rights, session.Directory, names, Timeout, cancellationToken);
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
