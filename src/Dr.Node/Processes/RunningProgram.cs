using System.Collections.Concurrent;
using System.Diagnostics;
using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Processes;

/// <summary>A child process. It sends its output to Dr as it comes, and then a <see cref="ProgramEnded"/>.</summary>
internal sealed class RunningProgram : IDisposable
{
    // As timeout(1).
    private const int TimedOut = 124;

    private const int BufferSize = 64 << 10;

    // After SIGKILL. A process on a mount that hangs may not end at all.
    private static readonly TimeSpan s_dying = TimeSpan.FromSeconds(5);

    private readonly ProgramLaunch _launch;
    private readonly Action<Frame> _send;
    private readonly Process _process;
    private readonly BlockingCollection<ReadOnlyMemory<byte>> _input = [];
    private readonly ManualResetEventSlim _ended = new();

    public RunningProgram(ProgramLaunch launch, Action<Frame> send)
    {
        _launch = launch;
        _send = send;
        _process = Process.Start(launch.Start)!;
        Background.Start(Feed);
        Background.Start(Supervise);
    }

    public int Id => _process.Id;

    /// <summary>Null while it runs.</summary>
    public int? ExitCode { get; private set; }

    public void Write(ReadOnlyMemory<byte> bytes) => _input.Add(bytes);

    public void CloseInput() => _input.CompleteAdding();

    /// <summary>Closes its input, and kills it if it has not ended after its grace.</summary>
    public void Dispose()
    {
        CloseInput();
        if (!_ended.Wait(_launch.Grace))
        {
            Kill();
            _ended.Wait(s_dying);
        }
    }

    private void Feed()
    {
        try
        {
            using var pipe = _process.StandardInput.BaseStream;
            foreach (var bytes in _input.GetConsumingEnumerable())
            {
                pipe.Write(bytes.Span);
            }
        }
        catch (IOException)
        {
            // The program has stopped reading. Its exit code shows whether that was an error.
        }
    }

    private void Supervise()
    {
        var outputKind = _launch.DropsOutput ? (FrameKind?)null : FrameKind.Bytes;
        var output = Background.Start(() => Forward(_process.StandardOutput.BaseStream, outputKind));
        var errors = Background.Start(() => Forward(_process.StandardError.BaseStream, FrameKind.ErrorBytes));
        ExitCode = WaitForExit();
        if (_launch.HasOwnGroup)
        {
            Kill();
        }

        _ended.Set();

        // Dr parses a program's output, so it needs all of it. A hook may leave a process behind that keeps the pipes open.
        var limit = _launch.DropsOutput ? s_dying : Timeout.InfiniteTimeSpan;
        output.Join(limit);
        errors.Join(limit);
        _send(Frame.Of(new ProgramEnded(ExitCode.Value)));
    }

    private int WaitForExit()
    {
        if (_process.WaitForExit(_launch.Timeout))
        {
            return _process.ExitCode;
        }

        // ctr passes this signal on to the command in the container, and ends with that. If ctr were killed, the next hook could overtake it.
        _ = Libc.Signal(_process.Id, Libc.Terminate);
        _process.WaitForExit();
        return TimedOut;
    }

    private void Kill()
    {
        if (_launch.HasOwnGroup)
        {
            _ = Libc.Signal(-_process.Id, Libc.Kill);
        }

        _process.Kill();
    }

    /// <param name="kind">Null to drop the bytes.</param>
    private void Forward(Stream pipe, FrameKind? kind)
    {
        var buffer = new byte[BufferSize];
        for (int count; (count = pipe.Read(buffer)) > 0; )
        {
            if (kind is not null)
            {
                _send(new Frame(kind.Value, buffer.AsMemory(0, count)));
            }
        }
    }
}
