using System.IO.Pipelines;
using Dr.Infrastructure.Hosts;
using Dr.Node.Protocol;

namespace Dr.Modules.Nodes;

/// <summary>The frames to and from one process of dr-node, and the heartbeat that keeps it running.</summary>
internal sealed class NodeConnection : IAsyncDisposable
{
    private static readonly TimeSpan s_heartbeat = TimeSpan.FromSeconds(1);

    // A process in a system call on a mount that hangs may not end, even when it is killed.
    private static readonly TimeSpan s_killing = TimeSpan.FromSeconds(15);

    // The node measures real time, so a test's clock must not stop the heartbeat.
    private static readonly TimeProvider s_clock = TimeProvider.System;

    private readonly Pipe _toNode = new(new PipeOptions(pauseWriterThreshold: 0));
    private readonly Pipe _fromNode = new();
    private readonly SemaphoreSlim _sending = new(1);
    private readonly CancellationTokenSource _closed = new();
    private readonly CancellationTokenSource _abandoned = new();
    private readonly Stream _frames;
    private readonly string _host;
    private readonly TimeSpan _ending;
    private readonly Task<HostResult> _running;
    private readonly Task _beating;
    private bool _isGreeted;

    public NodeConnection(NodeProgram program, SessionOptions options)
    {
        _frames = _fromNode.Reader.AsStream();
        _host = program.Host.Name;
        _ending = options.Ending;
        _running = RunAsync(program, options);
        _beating = BeatAsync();
    }

    /// <summary>Null unless the process has ended, and Dr has received its exit code.</summary>
    public int? ExitCode { get; private set; }

    /// <summary>If the process has ended, the next <see cref="ReceiveAsync"/> reports that.</summary>
    public async Task SendAsync(Frame frame, CancellationToken cancellationToken)
    {
        await _sending.WaitAsync(cancellationToken);
        try
        {
            await _toNode.Writer.WriteAsync(frame.ToBytes(), cancellationToken);
        }
        finally
        {
            _sending.Release();
        }
    }

    /// <exception cref="HostException">The node cannot be reached, or the process has ended.</exception>
    public async Task<Frame> ReceiveAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (!_isGreeted)
            {
                await SkipToGreetingAsync(cancellationToken);
                _isGreeted = true;
            }

            return await Frame.ReadAsync(_frames, cancellationToken);
        }
        catch (EndOfStreamException)
        {
            var result = await _running;
            throw new NodeException(_host, new Failure(FailureKind.Other, $"it has ended: {result.LastLine}"));
        }
        catch (InvalidDataException exception)
        {
            throw new NodeException(_host, new Failure(FailureKind.Other, exception.Message));
        }
    }

    /// <summary>Waits until the node has released what it held, if it can be reached.</summary>
    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        await _beating.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _toNode.Writer.CompleteAsync();
        await _frames.DisposeAsync();
        if (!await HasEndedAsync(_ending))
        {
            await _abandoned.CancelAsync();
            await HasEndedAsync(s_killing);
        }

        _sending.Dispose();
        _closed.Dispose();
        _abandoned.Dispose();
    }

    private async Task<bool> HasEndedAsync(TimeSpan timeout)
    {
        await ((Task)_running).WaitAsync(timeout, s_clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _running.IsCompleted;
    }

    private async Task SkipToGreetingAsync(CancellationToken cancellationToken)
    {
        var last = new byte[Frame.Greeting.Length];
        await _frames.ReadExactlyAsync(last, cancellationToken);
        while (!Frame.Greeting.SequenceEqual(last))
        {
            last.AsSpan(1).CopyTo(last);
            await _frames.ReadExactlyAsync(last.AsMemory(last.Length - 1), cancellationToken);
        }
    }

    private async Task<HostResult> RunAsync(NodeProgram program, SessionOptions options)
    {
        var command = new HostCommand([.. program.Command, NodeCommands.Serve, $"{(long)options.Silence.TotalSeconds}"])
        {
            Pipes = (_toNode.Reader.AsStream(), _fromNode.Writer.AsStream()),
            Forward = options.Forward,
            IsLongLived = options.IsLongLived,
            Timeout = Timeout.InfiniteTimeSpan,
        };
        try
        {
            var result = await program.Host.RunAsync(command, _abandoned.Token);
            ExitCode = result.ExitCode;
            return result;
        }
        finally
        {
            await _fromNode.Writer.CompleteAsync();
        }
    }

    private async Task BeatAsync()
    {
        while (!_running.IsCompleted)
        {
            await Task.Delay(s_heartbeat, s_clock, _closed.Token);
            await SendAsync(Frame.Heartbeat, _closed.Token);
        }
    }
}
