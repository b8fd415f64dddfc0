namespace Dr.Infrastructure.Hosts;

/// <summary>Files of a host. Paths are absolute.</summary>
public sealed class HostFiles(IHost host)
{
    private const int Exists = 17;

    // ln fails atomically on every file system if the name is taken, and the file is complete before it gets its name.
    private const string CreateScript = """
        set -e; umask 077; mkdir -p "$(dirname "$1")"
        t="$1.$$"; trap 'rm -f "$t"' EXIT
        cat >"$t"; sync "$t" 2>/dev/null || sync
        ln "$t" "$1" 2>/dev/null || { [ -e "$1" ] && exit 17; exit 1; }
        """;

    // why: -T refuses to move into a folder that is there; sync makes the new name survive a power cut
    private const string RenameScript = """mv -T -- "$1" "$2" && { sync "$(dirname "$2")" 2>/dev/null || sync; }""";

    private const string CopyProgramsScript = """
        set -e; umask 077; trap 'rm -f -- "$file.copy"' EXIT
        for file; do
          cp -- "$file" "$file.copy"; chmod 700 "$file.copy"
          sync "$file.copy" 2>/dev/null || sync
          mv -f -- "$file.copy" "$file"
        done
        """;

    private const string MountedScript = """
        if [ -L "$1" ] || mountpoint -q "$1"; then exit 0; fi
        path=$(readlink -m -- "$1")
        while read -r device place rest; do case $place in "$path"/*) exit 0 ;; esac; done </proc/self/mounts
        exit 1
        """;

    /// <summary>Writes a small file unless it exists, and returns whether it did.</summary>
    public async Task<bool> TryCreateAsync(string path, string content, CancellationToken cancellationToken)
    {
        var command = HostCommand.Syncing(CreateScript, path) with { Input = content };
        var result = await host.RunAsync(command, cancellationToken);
        return result.ExitCode switch
        {
            0 => true,
            Exists => false,
            _ => throw result.Failure($"create {path}", host.Name),
        };
    }

    /// <summary>A small file's text, or null when there is none.</summary>
    public async Task<string?> FindAsync(string path, CancellationToken cancellationToken)
    {
        var result = await host.RunAsync(
            HostCommand.Shell("""[ -e "$1" ] || exit 17; cat -- "$1" """, path),
            cancellationToken
        );
        return result.ExitCode switch
        {
            0 => result.Output,
            Exists => null,
            _ => throw new HostException(
                $"cannot read {path} on {host.Name}: {result.LastLine}",
                "check its permissions"
            ),
        };
    }

    /// <summary>Whether there is a file, or a folder that holds something.</summary>
    public async Task<bool> HoldsAsync(string path, CancellationToken cancellationToken) =>
        (
            await host.RequireAsync(
                $"look at {path}",
                // why: ls follows a link to a folder that it is given, and names a file
                HostCommand.Shell("""[ ! -e "$1" ] || ls -A -- "$1" | head -n 1""", path),
                cancellationToken
            )
        ).Length > 0;

    /// <summary>
    /// Whether a rename cannot move the path as a whole. A link or a mount point keeps its data, and a file system mounted inside moves
    /// along only until the next boot mounts it at the old path.
    /// </summary>
    public async Task<bool> IsMountedAsync(string path, CancellationToken cancellationToken) =>
        (await host.RunAsync(HostCommand.Shell(MountedScript, path), cancellationToken)).Succeeded;

    /// <summary>The names in a folder, in order; none when there is no such folder.</summary>
    public async Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken cancellationToken) =>
        (
            await host.RequireAsync(
                $"list {folder}",
                HostCommand.Shell("""[ ! -d "$1" ] || LC_ALL=C ls -1A -- "$1" """, folder),
                cancellationToken
            )
        ).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public Task MakeFolderAsync(string folder, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"make {folder}",
            HostCommand.Shell("""umask 077; mkdir -p -- "$1" """, folder),
            cancellationToken
        );

    /// <summary>Creates a folder through which other accounts can reach their own files, but which they cannot list.</summary>
    public Task MakeParentAsync(string folder, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"make {folder}",
            HostCommand.Shell("""umask 066; mkdir -p -- "$1" """, folder),
            cancellationToken
        );

    /// <summary>Atomically renames a file or folder within one file system. The new name must be free, or an empty folder.</summary>
    public Task RenameAsync(string from, string to, CancellationToken cancellationToken) =>
        host.RequireAsync($"rename {from} to {to}", HostCommand.Syncing(RenameScript, from, to), cancellationToken);

    /// <summary>Turns files that Dr has written into programs that their owner can run at once.</summary>
    /// <remarks>
    /// Linux does not run a file that is open for writing ("Text file busy"). A process that another thread starts inherits all of Dr's
    /// descriptors until its exec, which can be after Dr has closed the file. On this machine, each file is therefore replaced by a copy
    /// that Dr never opened.
    /// </remarks>
    public Task MakeExecutableAsync(IReadOnlyList<string> paths, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"make {string.Join(", ", paths)} executable",
            host.Machine == LocalHost.ThisMachine
                ? HostCommand.Syncing(CopyProgramsScript, paths)
                : HostCommand.Shell("""chmod 700 -- "$@" """, paths),
            cancellationToken
        );

    /// <summary>Removes a file or a folder recursively, if it exists.</summary>
    public Task RemoveAsync(string path, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"remove {path}",
            HostCommand.Shell("""rm -rf -- "$1" """, path) with
            {
                Timeout = TimeSpan.FromMinutes(5),
            },
            cancellationToken
        );
}
