using System.Diagnostics;
using System.Text;
using Dr.Testing.CommandLine;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>A running program. A test can follow its output line by line, and kill it at any line.</summary>
internal sealed class RunningProgram : IDisposable
{
    private readonly Process _process;
    private readonly string _command;
    private readonly StringBuilder _error = new();
    private readonly Task<string> _output;

    private RunningProgram(Process process, string command)
    {
        (_process, _command) = (process, command);
        _output = process.StandardOutput.ReadToEndAsync();
    }

    public int Id => _process.Id;

    public static RunningProgram Start(ProgramCall call)
    {
        IReadOnlyList<string> words = [.. call.Prefix, call.Program, .. call.Arguments];
        var start = new ProcessStartInfo(words[0], words.Skip(1))
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = call.Folder,
        };
        foreach (var (name, value) in FullOutput.Variables.Concat(call.Environment))
        {
            start.Environment[name] = value;
        }

        var process = Process.Start(start) ?? throw new InvalidOperationException($"{words[0]} did not start");
        process.StandardInput.Close();
        return new RunningProgram(process, $"{Path.GetFileName(call.Program)} {string.Join(' ', call.Arguments)}");
    }

    /// <summary>The next progress line, or null at the end of the output.</summary>
    public async Task<ProgressLine?> NextAsync(CancellationToken cancellationToken)
    {
        while (await _process.StandardError.ReadLineAsync(cancellationToken) is { } line)
        {
            _error.Append(line).Append('\n');
            if (ProgressLine.TryParse(line) is { } progress)
            {
                return progress;
            }
        }

        return null;
    }

    /// <summary>Reads up to that progress point; false if the program exits first.</summary>
    public Task<bool> ReachesAsync(string point, CancellationToken cancellationToken) =>
        ReachesAsync(line => line.Point == point, cancellationToken);

    /// <summary>Reads up to the line with that zero-based number; false if the program exits first.</summary>
    public Task<bool> ReachesAsync(int number, CancellationToken cancellationToken) =>
        ReachesAsync(_ => number-- == 0, cancellationToken);

    /// <summary>Reads up to the first matching line; false if the program exits first.</summary>
    public async Task<bool> ReachesAsync(Func<ProgressLine, bool> wanted, CancellationToken cancellationToken)
    {
        while (await NextAsync(cancellationToken) is { } line)
        {
            if (wanted(line))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Kills it as <c>kill -9</c> does. Its children keep running.</summary>
    public Task<ProgramResult> KillAsync(CancellationToken cancellationToken)
    {
        _process.Kill();
        return EndAsync(cancellationToken);
    }

    public async Task<ProgramResult> EndAsync(CancellationToken cancellationToken)
    {
        while (await NextAsync(cancellationToken) is not null) { }

        await _process.WaitForExitAsync(cancellationToken);
        return new ProgramResult(_command, _process.ExitCode, await _output, _error.ToString());
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        _process.Dispose();
    }
}
