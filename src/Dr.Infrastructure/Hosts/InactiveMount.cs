using Dr.Findings;

namespace Dr.Infrastructure.Hosts;

/// <summary>Finds a disk that belongs at or above a path and is not mounted. Files written there are hidden once it is.</summary>
public static class InactiveMount
{
    private static readonly string s_script = EmbeddedScript.Read(typeof(InactiveMount), "find-inactive-mount.sh");

    /// <returns>The refusal of a restore into that directory; null if its disks are mounted.</returns>
    public static async Task<Finding?> CheckAsync(IHost host, string directory, CancellationToken cancellationToken) =>
        await FindAsync(host, directory, cancellationToken) is { } mount
            ? new Finding(
                Severity.Critical,
                Codes.Host.DiskNotMounted,
                host.Name,
                $"{mount} is not mounted on {host.Name}, and would hide the restored files in {directory} once it is",
                $"run `mount {mount}` there; if that disk is gone, remove its line in /etc/fstab or its mount unit, and run `systemctl daemon-reload`"
            )
            : null;

    /// <param name="path">It need not exist.</param>
    /// <returns>The mount point from /etc/fstab or a mount unit; null if there is none.</returns>
    public static async Task<string?> FindAsync(IHost host, string path, CancellationToken cancellationToken) =>
        await host.RequireAsync($"check the mounts of {path}", HostCommand.Shell(s_script, path), cancellationToken)
            is [_, ..] mount
            ? mount
            : null;
}
