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
}
