using System.Buffers;
using System.Text;
using Dr.Node.Processes;
using Dr.Node.Protocol;

namespace Dr.Node.Wal;

/// <summary>A database client whose output stays on the node until it is complete, so that the client never waits for Dr.</summary>
internal sealed class BufferedClient : IDisposable
{
    private const int MaxOutput = 16 << 20;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_grace = TimeSpan.FromMilliseconds(500);

    private readonly ArrayBufferWriter<byte> _output = new();
    private readonly RunningProgram _program;
    private bool _hasEnded;

    public BufferedClient(RunProgram request)
    {
        _program = new RunningProgram(ProgramLaunch.Of(request) with { Grace = s_grace }, Receive);
        _program.Write(request.Input);
    }

    /// <returns>The next line of its output; null if it has ended, or does not answer.</returns>
    public string? Exchange(string input)
    {
        lock (_output)
        {
            if (_hasEnded)
            {
                return null;
            }

            _output.ResetWrittenCount();
            _program.Write(Encoding.UTF8.GetBytes(input));
            while (!_output.WrittenSpan.EndsWith((byte)'\n'))
            {
                if (_hasEnded || !Monitor.Wait(_output, s_timeout))
                {
                    return null;
                }
            }

            return Encoding.UTF8.GetString(_output.WrittenSpan[..^1]);
        }
    }

    /// <returns>Null unless it has succeeded.</returns>
    public string? ReadToEnd()
    {
        _program.CloseInput();
        lock (_output)
        {
            while (!_hasEnded)
            {
                if (!Monitor.Wait(_output, s_timeout))
                {
                    return null;
                }
            }

            return _program.ExitCode == 0 && _output.WrittenCount < MaxOutput
                ? Encoding.UTF8.GetString(_output.WrittenSpan)
                : null;
        }
    }

    /// <summary>Any thread may call it, also several times.</summary>
    public void Dispose()
    {
        Receive(Frame.Of(new Done()));
        _program.Dispose();
    }

    private void Receive(Frame frame)
    {
        lock (_output)
        {
            _hasEnded |= frame.Kind == FrameKind.Message || _output.WrittenCount >= MaxOutput;
            if (frame.Kind == FrameKind.Bytes && !_hasEnded)
            {
                _output.Write(frame.Content.Span);
            }

            Monitor.PulseAll(_output);
        }
    }
}
