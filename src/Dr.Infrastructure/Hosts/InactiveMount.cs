using Dr.Findings;

namespace Dr.Infrastructure.Hosts;

/// <summary>Finds a disk that belongs at or above a path and is not mounted. Files written there are hidden once it is.</summary>
public static class InactiveMount
{
    private const string Script = """
        dir=$(readlink -m -- "$1") || exit 1
        while [ "$dir" != / ]; do
          if ! findmnt -ln -o TARGET | grep -qxF -- "$dir"; then
            unit=$(systemd-escape -p --suffix=mount "$dir" 2>/dev/null)
            if findmnt --fstab -ln -o TARGET 2>/dev/null | sed 's|/*$||' | grep -qxF -- "$dir" ||
              { [ -n "$unit" ] && systemctl show -p FragmentPath "$unit" 2>/dev/null | grep -q =/; }
            then printf '%s' "$dir"; exit 0; fi
          fi
          dir=$(dirname "$dir")
        done
        """;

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
        await host.RequireAsync($"check the mounts of {path}", HostCommand.Shell(Script, path), cancellationToken)
            is [_, ..] mount
            ? mount
            : null;
}
