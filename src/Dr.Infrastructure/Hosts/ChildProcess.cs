using System.ComponentModel;
using System.Diagnostics;

namespace Dr.Infrastructure.Hosts;

/// <summary>Runs a child process, writes its input and reads its output.</summary>
public sealed class ChildProcess(IReadOnlyList<string> arguments, TimeProvider clock)
{
    // The shared connection that ssh leaves open may hold stderr open after its first command has exited.
    private static readonly TimeSpan s_lastWords = TimeSpan.FromSeconds(2);

    /// <summary>How much of each output is kept, from its start.</summary>
    public int OutputLimit { get; init; } = 1 << 20;

    public required TimeSpan Timeout { get; init; }

    /// <summary>Standard input. If the stream fails, the process is killed and the error is rethrown.</summary>
    public Stream Input { get; init; } = Stream.Null;

    /// <summary>If set, the process gets no input until it prints this ASCII character on stdout. It then gets an empty line, and <see cref="Input"/>.</summary>
    public char? Prompt { get; init; }

    /// <summary>Whether the <see cref="Prompt"/> was answered. If not, nothing was read from <see cref="Input"/>.</summary>
    public bool IsAnswered { get; private set; }

    /// <inheritdoc cref="HostCommand.Grace"/>
    public TimeSpan? Grace { get; init; }

    /// <summary>If set, receives all of standard output, and the result has none.</summary>
    public Stream? Output { get; init; }

    /// <summary>The working directory.</summary>
    public string Folder { get; init; } = "/";

    /// <summary>Added to our own environment.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <summary>Null until it has been started.</summary>
    public int? Id { get; private set; }

    /// <inheritdoc cref="RunAsync(Func{Func{string}, Task}, CancellationToken)"/>
    public Task<HostResult?> RunAsync(CancellationToken cancellationToken) =>
        RunAsync(_ => Task.CompletedTask, cancellationToken);

    /// <param name="beforeEnding">Called before the process is killed, with access to its stderr so far.</param>
    /// <returns>Null if the process timed out and was killed.</returns>
    /// <exception cref="Win32Exception">It cannot be started.</exception>
    public async Task<HostResult?> RunAsync(Func<Func<string>, Task> beforeEnding, CancellationToken cancellationToken)
    {
        using var process = Start();
        Id = process.Id;
        using var late = new CancellationTokenSource(Timeout, clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        var output = new BoundedText(OutputLimit);
        var error = new BoundedText(OutputLimit);
        var complaints = error.ReadAsync(process.StandardError.BaseStream);
        try
        {
            IsAnswered = Prompt is { } prompt && await AnswerAsync(process, prompt, output, stop.Token);
            var results = Output is null
                ? output.ReadAsync(process.StandardOutput.BaseStream)
                : process.StandardOutput.BaseStream.CopyToAsync(Output, stop.Token);
            if (Prompt is null || IsAnswered)
            {
                await FeedAsync(process, stop.Token);
            }

            // The output is parsed, so wait for all of it, however slow this machine is.
            await results.WaitAsync(stop.Token);
            await process.WaitForExitAsync(stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            if (!await ExitsByItselfAsync(process))
            {
                await beforeEnding(error.ToString);
                await EndAsync(process);
            }

            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
        catch
        {
            await beforeEnding(error.ToString);
            await EndAsync(process);
            throw;
        }
        finally
        {
            await CloseInputAsync(process);
        }

        await Task.WhenAny(complaints, Task.Delay(s_lastWords, clock, CancellationToken.None));
        return new HostResult(process.ExitCode, output.ToString(), error.ToString());
    }

    private Process Start()
    {
        var start = new ProcessStartInfo(arguments[0], arguments.Skip(1))
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Folder,
        };
        // etcd and kube-apiserver would report their readiness to systemd, as if they were Dr.
        start.Environment.Remove("NOTIFY_SOCKET");
        foreach (var (name, value) in Variables)
        {
            start.Environment[name] = value;
        }

        return Process.Start(start)!;
    }

    /// <summary>Passes the output on until the prompt, and answers it.</summary>
    /// <returns>False if the output has ended without a prompt.</returns>
    private async Task<bool> AnswerAsync(
        Process process,
        char prompt,
        BoundedText output,
        CancellationToken cancellationToken
    )
    {
        var buffer = new byte[4096];
        for (int read; (read = await process.StandardOutput.BaseStream.ReadAsync(buffer, cancellationToken)) > 0; )
        {
            if (Output is null)
            {
                output.Append(buffer.AsSpan(0, read));
            }
            else
            {
                await Output.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
            }

            if (buffer.AsSpan(0, read).Contains((byte)prompt))
            {
                await TryAsync(() => process.StandardInput.BaseStream.WriteAsync("\n"u8.ToArray(), cancellationToken));
                return true;
            }
        }

        return false;
    }

    private async Task FeedAsync(Process process, CancellationToken cancellationToken)
    {
        var pipe = process.StandardInput.BaseStream;
        // The capacity of a pipe, and below the size of the large object heap.
        var buffer = new byte[1 << 16];
        for (int read; (read = await Input.ReadAsync(buffer, cancellationToken)) > 0; )
        {
            if (!await TryAsync(() => pipe.WriteAsync(buffer.AsMemory(0, read), cancellationToken)))
            {
                return;
            }
        }

        if (Grace is null)
        {
            await CloseInputAsync(process);
        }
    }

    private async Task<bool> ExitsByItselfAsync(Process process)
    {
        if (Grace is not { } grace)
        {
            return false;
        }

        await CloseInputAsync(process);
        using var late = new CancellationTokenSource(grace, clock);
        await process.WaitForExitAsync(late.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return process.HasExited;
    }

    private static ValueTask<bool> CloseInputAsync(Process process) =>
        TryAsync(() =>
        {
            process.StandardInput.Close();
            return ValueTask.CompletedTask;
        });

    private static async ValueTask<bool> TryAsync(Func<ValueTask> feed)
    {
        try
        {
            await feed();
            return true;
        }
        catch (IOException)
        {
            // The process stopped reading. Its exit code shows whether that was an error.
            return false;
        }
    }

    private static async Task EndAsync(Process process)
    {
        try
        {
            process.Kill(entireProcessTree: true);
        }
        catch (InvalidOperationException)
        {
            // It has just exited on its own.
        }

        await process.WaitForExitAsync(CancellationToken.None);
    }
}
