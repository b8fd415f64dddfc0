using Dr.Infrastructure.Hosts;
using Microsoft.Win32.SafeHandles;

namespace Dr.Infrastructure.Confinement;

/// <summary>
/// Runs untrusted programs, or programs on untrusted files. They have no privileges, connect to nothing, write only in one folder, read
/// only that and programs, and end with Dr.
/// </summary>
public sealed class ConfinedFolder(string folder, ConfinedPrograms programs, TimeProvider clock)
{
    /// <summary>The user and the group of the programs if Dr runs as root.</summary>
    public const int UnprivilegedId = 65534;

    // The input is a pipe, which the kernel closes however Dr ends. SIGQUIT lets PostgreSQL remove its shared memory.
    private const string Supervisor = """
        trap '' QUIT; exec 3<&0 </dev/null
        { read -r _ <&3; kill -s QUIT 0; sleep 1; kill -s KILL 0; } >/dev/null 2>&1 &
        exec /bin/sh -c "$@" 3<&-
        """;

    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_quitting = TimeSpan.FromSeconds(1);

    public string Path => folder;

    internal ConfinedPrograms Programs => programs;

    /// <summary>Runs a shell script in the folder. Only a program that it starts with <c>exec</c> can signal itself, or read <c>/proc/self</c>.</summary>
    /// <param name="cancellationToken">Ends all its processes.</param>
    /// <returns><see cref="ConfinedLauncher.Failed"/> and the reason if this machine cannot confine it.</returns>
    public Task<HostResult> RunAsync(
        string script,
        IEnumerable<string> parameters,
        CancellationToken cancellationToken
    ) => ServeAsync(script, parameters, until: new TaskCompletionSource().Task, cancellationToken);

    /// <summary>The same for a server, which may listen on a Unix socket in the folder.</summary>
    /// <param name="until">Ends all its processes. The result still has their output.</param>
    public async Task<HostResult> ServeAsync(
        string script,
        IEnumerable<string> parameters,
        Task until,
        CancellationToken cancellationToken
    )
    {
        string[] shell = ["/bin/sh", "-c", Supervisor, "dr-confined", script, "sh", .. parameters];
        var child = new ChildProcess([.. ConfinedLauncher.CommandFor(folder, programs), .. shell], clock)
        {
            Timeout = Timeout.InfiniteTimeSpan,
            Grace = s_grace,
            OutputLimit = 16 << 20,
            Variables = ConfinedLauncher.Variables,
        };
        var running = child.RunAsync(cancellationToken);
        await Task.WhenAny(running, until);
        for (var signal = Kernel.Quit; !running.IsCompleted; signal = Kernel.Kill)
        {
            SignalGroup(child, signal);
            await Task.WhenAny(running, Task.Delay(s_quitting, clock, CancellationToken.None));
        }

        // A program may have left processes behind. None can leave the group.
        SignalGroup(child, Kernel.Kill);
        return (await running)!;
    }

    /// <summary>Opens the folder, because its own path may be too long for the address of a socket.</summary>
    /// <param name="shortPath">Leads to the folder until the handle is closed.</param>
    public SafeFileHandle Open(out string shortPath)
    {
        var descriptor = Kernel.OpenPath(folder);
        shortPath = $"/proc/self/fd/{descriptor}";
        return new SafeFileHandle(descriptor, ownsHandle: true);
    }

    private static void SignalGroup(ChildProcess leader, int signal)
    {
        if (leader.Id is { } id)
        {
            _ = Kernel.Signal(-id, signal);
        }
    }
}
