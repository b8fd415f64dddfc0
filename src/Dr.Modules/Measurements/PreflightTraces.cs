using Dr.Infrastructure.Hosts;

namespace Dr.Modules.Measurements;

/// <summary>
/// Creates and removes the files of a preflight on a host. Units are named <c>dr-preflight-*</c> and are below <c>/run</c> with their
/// files, so a reboot removes them too. The disk is measured in a folder <c>.dr-preflight-HOST</c> on that disk.
/// </summary>
/// <param name="isOwn">Whether the host has its own machine. Hosts that share a machine use only the scratch folder.</param>
public sealed class PreflightTraces(IHost host, bool isOwn)
{
    public const string Folder = "/run/dr-preflight";

    private const string Nothing = "-";

    // Record the folder in /run, so that the run after a killed one can remove it even if it uses other directories.
    private const string ScratchScript = """
        umask 077
        if [ "$1" != - ] && [ "$(id -u)" = 0 ]; then mkdir -p "$1" && printf '%s\n' "$2" >>"$1/scratch" || exit 1; fi
        rm -rf -- "$2"; mkdir -p -- "$2"
        """;

    private static readonly string s_sweepScript = EmbeddedScript.Read(typeof(PreflightTraces), "sweep-preflight.sh");

    private string OwnFolder => isOwn ? Folder : Nothing;

    /// <summary>The folder in which a disk is measured.</summary>
    /// <param name="existing">A folder on that disk.</param>
    public string Scratch(string existing) => $"{existing.TrimEnd('/')}/.dr-preflight-{host.Name}";

    /// <summary>Removes what this preflight, or one that was killed, has left.</summary>
    /// <param name="existing">A folder on the disk that is measured; null: not known yet.</param>
    public Task SweepAsync(string? existing, CancellationToken cancellationToken) =>
        host.RequireAsync(
            "remove what a preflight left",
            HostCommand.Shell(s_sweepScript, OwnFolder, existing is null ? Nothing : Scratch(existing)),
            cancellationToken
        );

    /// <summary>Makes the folder in which the disk is measured, without what a killed preflight left in it.</summary>
    /// <exception cref="HostException">It cannot be written there.</exception>
    public Task MakeScratchAsync(string existing, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"write to {existing}",
            HostCommand.Shell(ScratchScript, OwnFolder, Scratch(existing)),
            cancellationToken
        );
}
