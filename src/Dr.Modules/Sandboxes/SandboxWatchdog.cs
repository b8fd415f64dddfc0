using System.Diagnostics;
using Dr.Infrastructure.Hosts;

namespace Dr.Modules.Sandboxes;

/// <summary>A shell that kills the servers of a sandbox if Dr dies. Its input is a pipe, which the kernel closes however Dr ends.</summary>
internal sealed class SandboxWatchdog : IAsyncDisposable
{
    private static readonly string s_script =
        DetachedServices.ProcessFunctions + EmbeddedScript.Read(typeof(SandboxWatchdog), "watch-sandbox.sh");

    private readonly Process _shell;

    // A session of its own, so that a signal to Dr's process group does not end it.
    public SandboxWatchdog(string folder) =>
        _shell = Process.Start(
            new ProcessStartInfo("setsid", ["/bin/sh", "-c", s_script, "dr-watchdog", folder])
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
