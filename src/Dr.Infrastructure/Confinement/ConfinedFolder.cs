using Dr.Infrastructure.Hosts;

namespace Dr.Infrastructure.Confinement;

/// <summary>
/// Runs programs on untrusted files. They have no privileges and no network, write only in one folder, read only that and installed
/// programs, and end with Dr.
/// </summary>
/// <param name="programs">The folders of the programs. They come first in the PATH, and their parents can be read.</param>
public sealed class ConfinedFolder(string folder, IReadOnlyList<string> programs, TimeProvider clock)
{
    /// <summary>The user and the group of the programs if Dr runs as root.</summary>
    public const int UnprivilegedId = 65534;

    // The input is a pipe, which the kernel closes however Dr ends. SIGQUIT lets PostgreSQL remove its shared memory.
    private const string Supervisor = """
        trap '' QUIT; exec 3<&0 </dev/null
        { read -r _ <&3; kill -s QUIT 0; sleep 1; kill -s KILL 0; } >/dev/null 2>&1 &
        /bin/sh -c "$@" 3<&-
        """;

    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(10);

    public string Path => folder;

    /// <summary>Runs a shell script in the folder. It may listen on a Unix socket there, and cannot connect to any.</summary>
    /// <param name="cancellationToken">Ends all its processes.</param>
    /// <returns><see cref="ConfinedLauncher.Failed"/> and the reason if this machine cannot confine it.</returns>
    public Task<HostResult> RunAsync(
        string script,
        IEnumerable<string> parameters,
        CancellationToken cancellationToken
    ) => RunAsync(ConfinedLauncher.Server, script, parameters, cancellationToken);

    /// <summary>The same for a client, which may connect to Unix sockets.</summary>
    public Task<HostResult> RunClientAsync(
        string script,
        IEnumerable<string> parameters,
        CancellationToken cancellationToken
    ) => RunAsync(ConfinedLauncher.Client, script, parameters, cancellationToken);

    private async Task<HostResult> RunAsync(
        string role,
        string script,
        IEnumerable<string> parameters,
        CancellationToken cancellationToken
    )
    {
        string[] launcher = [ConfinedLauncher.Program, role, folder, string.Join(':', programs)];
        var child = new ChildProcess(
            [.. launcher, "/bin/sh", "-c", Supervisor, "dr-confined", script, "sh", .. parameters],
            clock
        )
        {
            Timeout = Timeout.InfiniteTimeSpan,
            Grace = s_grace,
            OutputLimit = 16 << 20,
            // The launcher does not exit, so .NET would leave its debugger socket behind.
            Variables = new Dictionary<string, string> { ["DOTNET_EnableDiagnostics"] = "0" },
        };
        return (await child.RunAsync(cancellationToken))!;
    }
}
