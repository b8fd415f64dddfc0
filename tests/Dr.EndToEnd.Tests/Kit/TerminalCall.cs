using System.Diagnostics;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>One call of a program on a pseudo terminal, with simulated user input.</summary>
internal static class TerminalCall
{
    /// <returns>The exit code and all output: a terminal does not separate results from progress.</returns>
    public static async Task<(int ExitCode, string Output)> RunAsync(
        ProgramCall call,
        string typed,
        CancellationToken cancellationToken
    )
    {
        var command = string.Join(' ', call.Arguments.Prepend(call.Program).Select(word => $"'{word}'"));
        // why: `script` from util-linux is the simplest way to get a pseudo terminal, and every Debian system has it
        var start = new ProcessStartInfo("script", ["--quiet", "--return", "--command", command, "/dev/null"])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            WorkingDirectory = call.Folder,
        };
        foreach (var (name, value) in call.Environment)
        {
            start.Environment[name] = value;
        }

        start.Environment["COLUMNS"] = "100";
        start.Environment["TERM"] = "xterm-256color";
        using var process = Process.Start(start) ?? throw new InvalidOperationException("script did not start");
        var console = process.StandardOutput.ReadToEndAsync(cancellationToken);
        await process.StandardInput.WriteLineAsync(typed.AsMemory(), cancellationToken);
        await process.StandardInput.FlushAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        return (process.ExitCode, await console);
    }
}
