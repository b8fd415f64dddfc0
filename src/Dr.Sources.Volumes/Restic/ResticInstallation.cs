using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Puts restic on a node.</summary>
internal static class ResticInstallation
{
    // A power cut leaves the work directories of restic, whose files are encrypted.
    private const string Cleanup = """
        for work in "$1"/restic.[0-9]*; do [ -d "/proc/${work##*.}" ] || rm -rf "$work"; done
        """;

    /// <summary>Sends restic for the node's CPU, unless the node has the same one.</summary>
    /// <exception cref="HostException">The node cannot be reached, or cannot run it.</exception>
    public static Task RunAsync(VolumeTools tools, IHost host, string folder, CancellationToken cancellationToken)
    {
        var restic = new SentProgram(
            "restic",
            machine => tools.ProgramFor(machine) is { } path ? File.OpenRead(path) : null
        )
        {
            Cleanup = Cleanup,
            MissingHint = machine =>
                $"put a static restic for that CPU on the PATH of this machine, named restic-{machine}",
        };
        return restic.InstallAsync(host, folder, cancellationToken);
    }
}
