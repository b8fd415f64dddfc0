using System.Collections.Concurrent;
using System.Diagnostics;
using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Sessions;

/// <summary>
/// Runs one session over the standard streams, and ends it when Dr is gone. Its own thread touches no volume before that, so a request
/// that hangs cannot keep the session from releasing what it holds.
/// </summary>
/// <param name="silence">How long Dr may send nothing.</param>
internal sealed class Supervisor(TimeSpan silence)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    // For a request to notice the end, and for the last message to be sent. Either may hang.
    private static readonly TimeSpan s_lastStep = TimeSpan.FromSeconds(2);

    private readonly BlockingCollection<Frame> _received = [];
    private readonly Lock _sending = new();

    // Its result says why the node has ended the session; null if Dr has ended it.
    private readonly TaskCompletionSource<Failure?> _ended = new();
    private long _lastReceived = Stopwatch.GetTimestamp();

    /// <returns>The exit code, see <see cref="NodeCommands.Serve"/>.</returns>
    public int Run()
    {
        using var signals = new EndSignals(() => End(new Failure(FailureKind.Other, "dr-node was ended by a signal")));
        using var stop = new CancellationTokenSource();
        var session = new Session(Send, End, stop.Token);
        StandardStreams.Output.Write(Frame.Greeting);
        Background.Start(Receive);
        var worker = Background.Start(() => Work(session, stop.Token));

        var failure = WaitForEnd();
        stop.Cancel();
        worker.Join(s_lastStep);
        session.Dispose();
        if (failure is not null)
        {
            Background.Start(() => Write(Frame.Of(failure))).Join(s_lastStep);
        }

        return session.HasFailedHook ? 1 : 0;
    }

    private Failure? WaitForEnd()
    {
        while (!_ended.Task.Wait(s_interval))
        {
            if (Stopwatch.GetElapsedTime(Volatile.Read(ref _lastReceived)) > silence)
            {
                End(new Failure(FailureKind.Other, "the node lost its connection to Dr"));
            }
        }

        return _ended.Task.Result;
    }

    private void End(Failure? reason) => _ended.TrySetResult(reason);

    private void Receive()
    {
        try
        {
            while (true)
            {
                var frame = Frame.Read(StandardStreams.Input);
                Volatile.Write(ref _lastReceived, Stopwatch.GetTimestamp());
                if (frame.Kind != FrameKind.Heartbeat)
                {
                    _received.Add(frame);
                }
            }
        }
        catch (IOException)
        {
            End(null);
        }
        catch (InvalidDataException exception)
        {
            End(new Failure(FailureKind.Other, exception.Message));
        }
    }

    private void Work(Session session, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var frame in _received.GetConsumingEnumerable(cancellationToken))
            {
                Handle(session, frame);
            }
        }
        catch (OperationCanceledException)
        {
            // The session has ended.
        }
    }

    // An exception that escaped would end the process without releasing anything.
    private void Handle(Session session, Frame frame)
    {
        try
        {
            if (frame.Kind == FrameKind.Bytes)
            {
                session.WriteToProgram(frame.Content);
            }
            else if (session.Handle(frame.ToMessage()) is { } reply)
            {
                Send(Frame.Of(reply));
            }
        }
        catch (Exception exception)
        {
            var kind = exception is RequestFailedException failed ? failed.Kind : FailureKind.Other;
            Send(Frame.Of(new Failure(kind, exception.Message)));
        }
    }

    // After the end, a reply could suggest that the session still holds something, and would hide the reason for the end.
    private void Send(Frame frame)
    {
        if (!_ended.Task.IsCompleted)
        {
            Write(frame);
        }
    }

    private void Write(Frame frame)
    {
        try
        {
            lock (_sending)
            {
                StandardStreams.Output.Write(frame.ToBytes());
            }
        }
        catch (IOException)
        {
            End(null);
        }
    }
}
