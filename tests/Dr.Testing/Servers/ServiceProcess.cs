using System.Collections.Concurrent;
using System.Diagnostics;

namespace Dr.Testing.Servers;

/// <summary>Runs a Dr program as a separate process, for testing signals and kills.</summary>
public sealed class ServiceProcess : IAsyncDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);
    private readonly Process _process;
    private readonly Task<string> _output;
    private readonly ConcurrentQueue<string> _complaints = new();
    private readonly Task _error;

    private ServiceProcess(Process process)
    {
        _process = process;
        _output = process.StandardOutput.ReadToEndAsync();
        _error = ListenAsync(process.StandardError);
    }

    public int Id => _process.Id;

    /// <param name="assembly">The program's assembly in the test output folder.</param>
    /// <param name="folder">The working directory, where a later sweep also finds the process.</param>
    /// <param name="arguments">Its command line.</param>
    public static ServiceProcess Start(string assembly, string folder, params string[] arguments)
    {
        var path = Path.Combine(AppContext.BaseDirectory, assembly);
        var start = new ProcessStartInfo("dotnet", [path, .. arguments])
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        var process = Process.Start(start) ?? throw new InvalidOperationException($"{path} did not start");
        TestFolder.NoteProcess(folder, process.Id);
        return new ServiceProcess(process);
    }

    /// <summary>Whether its error output so far contains the text.</summary>
    public bool HasLogged(string words) => _complaints.Any(line => line.Contains(words, StringComparison.Ordinal));

    /// <exception cref="InvalidOperationException">The process has exited. The message includes its output.</exception>
    public void MustRun()
    {
        if (_process.HasExited)
        {
            throw new InvalidOperationException($"it ended with {_process.ExitCode}: {string.Join('\n', _complaints)}");
        }
    }

    public void Signal(int signal) => Signals.Send(_process.Id, signal);

    /// <summary>Sends the signal and waits for the process to exit.</summary>
    /// <returns>The exit code and all output.</returns>
    public async Task<(int Code, string Text)> EndAsync(int signal)
    {
        Signal(signal);
        await _process.WaitForExitAsync().WaitAsync(s_timeout, TimeProvider.System);
        await _error;
        return (_process.ExitCode, await _output + string.Join('\n', _complaints));
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync(Signals.Kill);
        _process.Dispose();
    }

    private async Task ListenAsync(StreamReader complaints)
    {
        while (await complaints.ReadLineAsync() is { } line)
        {
            _complaints.Enqueue(line);
        }
    }
}
