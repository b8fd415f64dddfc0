using System.Diagnostics;

namespace Dr.Testing.Servers;

/// <summary>Runs a server as a child process of the test. Its data outlives a stop and a kill.</summary>
internal sealed class ProcessRunner(string program, IReadOnlyList<string> arguments, string folder) : IAsyncDisposable
{
    private readonly string _log = Path.Combine(folder, "server.log");
    private Process? _process;

    /// <summary>Whether the process has exited for any reason, so that callers can stop waiting for it.</summary>
    public bool HasEnded => _process is not { HasExited: false };

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (_process is { HasExited: false })
        {
            throw new InvalidOperationException($"{program} runs already as process {_process.Id}");
        }

        _process?.Dispose();
        // why: the server writes its log itself through a shell redirection, so that no pipe of this process can stall it
        var start = new ProcessStartInfo(
            "/bin/sh",
            ["-c", "log=$1; shift; exec \"$@\" >>\"$log\" 2>&1 </dev/null", "sh", _log, program]
        )
        {
            WorkingDirectory = folder,
        };
        foreach (var argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        _process = Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start");
        TestFolder.NoteProcess(folder, _process.Id);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => EndAsync(Signals.Terminate, cancellationToken);

    public Task KillAsync(CancellationToken cancellationToken) => EndAsync(Signals.Kill, cancellationToken);

    /// <summary>Freezes the process. Its connections stay open but it does not respond.</summary>
    public Task PauseAsync(CancellationToken cancellationToken) => SignalAsync(Signals.Stop);

    public Task UnpauseAsync(CancellationToken cancellationToken) => SignalAsync(Signals.Continue);

    /// <summary>The last lines that it logged.</summary>
    public async Task<string> LogAsync(CancellationToken cancellationToken) =>
        File.Exists(_log)
            ? string.Join('\n', (await File.ReadAllLinesAsync(_log, cancellationToken)).TakeLast(20))
            : "";

    public async ValueTask DisposeAsync()
    {
        await KillAsync(CancellationToken.None);
        _process?.Dispose();
        _process = null;
    }

    public async Task EndAsync(int signal, CancellationToken cancellationToken)
    {
        if (_process is null || _process.HasExited)
        {
            return;
        }

        Signals.Send(_process.Id, signal);
        await _process
            .WaitForExitAsync(cancellationToken)
            .WaitAsync(Waiting.WaitTimeout, TimeProvider.System, cancellationToken);
    }

    private Task SignalAsync(int signal) =>
        _process is { HasExited: false } && Signals.Send(_process.Id, signal)
            ? Task.CompletedTask
            : throw new InvalidOperationException($"{program} does not run");
}
