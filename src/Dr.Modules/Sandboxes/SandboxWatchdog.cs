using System.Diagnostics;
using Dr.Infrastructure.Hosts;

namespace Dr.Modules.Sandboxes;

/// <summary>A shell that kills the servers of a sandbox if Dr dies. Its input is a pipe, which the kernel closes however Dr ends.</summary>
internal sealed class SandboxWatchdog : IAsyncDisposable
{
    // It repeats, because a server may have been starting. The next proof in the folder removes the marker before it starts its own.
    private const string Script =
        DetachedServices.Alive
        + """

            exec >/dev/null 2>&1
            marker="$1/watchdog.$$"; true >"$marker"
            read -r _
            for _ in 1 2 3 4 5; do
              [ -e "$marker" ] || exit 0
              find "$1" -name '*.process' | while IFS= read -r file; do
                alive "$file" && [ -e "$marker" ] && kill -s KILL "$p"
              done
              sleep 1
            done
            """;

    private readonly Process _shell;

    // A session of its own, so that a signal to Dr's process group does not end it.
    public SandboxWatchdog(string folder) =>
        _shell = Process.Start(
            new ProcessStartInfo("setsid", ["/bin/sh", "-c", Script, "dr-watchdog", folder])
            {
                RedirectStandardInput = true,
            }
        )!;

    public async ValueTask DisposeAsync()
    {
        _shell.StandardInput.Close();
        await _shell.WaitForExitAsync();
        _shell.Dispose();
    }
}
