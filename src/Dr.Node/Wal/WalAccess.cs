using System.Diagnostics;
using Dr.Node.Linux;
using Dr.Node.Processes;
using Dr.Node.Protocol;
using Dr.Node.Scratch;

namespace Dr.Node.Wal;

/// <summary>Carries out <see cref="OpenWal"/>. A thread of its own protects the server, whatever Dr does.</summary>
internal sealed class WalAccess : IDisposable
{
    private const long MaxHeld = 4L << 30;
    private const int PidFileSize = 4096;

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    private readonly OpenWal _request;
    private readonly WalDirectory _files;
    private readonly BufferedClient _client;
    private readonly Lock _lock = new();
    private volatile WalProgress? _progress;
    private volatile WalState _state;
    private long _lastSeen = Stopwatch.GetTimestamp();
    private long _end = long.MaxValue;

    public WalAccess(OpenWal request, CancellationToken cancellationToken)
    {
        _request = request;
        var directory = ProcessTable.OpenDirectoryOf(request.Wal.Process!, request.Wal.Directory);
        _files = new(directory, request.Timeline, request.SegmentSize);
        _client = new(request.Client);
        Background.Start(() => Watch(cancellationToken));
    }

    /// <summary>The bytes that a slot may hold. Their space returns only at a checkpoint, and other slots may share the disk. Pure.</summary>
    public static long LimitOf(ReserveSpace wal, long free, long size) =>
        Math.Min(MaxHeld, (free - SpaceReservation.FloorOf(wal, free, size, isMemory: false)) / 2);

    public ServerAnswer Query(QueryServer request)
    {
        _progress = request.Progress;
        var output = _client.Exchange(request.Input);
        if (output is null)
        {
            // The client may notice the end of the server before the watch does.
            _client.Dispose();
            Thread.Sleep(_state == WalState.Running ? 10 * s_interval : TimeSpan.Zero);
        }

        lock (_lock)
        {
            return new(_state, output) { End = _end, EndedAgo = Stopwatch.GetElapsedTime(_lastSeen) };
        }
    }

    public ServerAnswer Query(QueryOnce request)
    {
        try
        {
            using var client = new BufferedClient(request.Client);
            return new(_state, client.ReadToEnd());
        }
        catch (IOException)
        {
            // The server has ended, and Dr must still get the rest of its WAL.
            return new(_state, null);
        }
    }

    public void Read(ReadWal request, Action<Frame> send)
    {
        for (var done = 0; done < request.Count; )
        {
            ReadOnlyMemory<byte> bytes;
            lock (_lock)
            {
                bytes = _files.Read(request.Timeline, request.Position + done, request.Count - done);
            }

            if (bytes.IsEmpty)
            {
                return;
            }

            send(new Frame(FrameKind.Bytes, bytes));
            done += bytes.Length;
        }
    }

    public void Dispose() => _client.Dispose();

    private void Watch(CancellationToken cancellationToken)
    {
        try
        {
            while (!cancellationToken.IsCancellationRequested && Check())
            {
                Thread.Sleep(s_interval);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The disk has failed. The end of the WAL stays unknown.
        }

        // An open file would keep the volume in use after its pod has ended.
        lock (_lock)
        {
            _files.Dispose();
            _state = WalState.Ended;
        }

        _client.Dispose();
    }

    /// <returns>False if the server has ended.</returns>
    private bool Check()
    {
        var state = ReadState();
        lock (_lock)
        {
            if (_progress is { } progress)
            {
                _files.Update(progress);
                _end = state == WalState.Ended ? _files.KeepTail(progress.Read) : _end;
                state = state == WalState.Running && HoldsTooMuch(progress) ? WalState.Released : state;
            }

            _state = state > _state ? state : _state;
        }

        if (state is WalState.Released or WalState.Stopping)
        {
            _client.Dispose();
        }

        return state != WalState.Ended;
    }

    private WalState ReadState()
    {
        try
        {
            var now = Stopwatch.GetTimestamp();
            var content = ProcessTable.ReadFile(new(_request.Wal.Process!, _request.PidFile, PidFileSize)).Bytes;
            _lastSeen = now;
            return content.Length == 0 || content.AsSpan().EndsWith("\nstopping\n"u8)
                ? WalState.Stopping
                : WalState.Running;
        }
        catch (RequestFailedException exception) when (exception.Kind == FailureKind.ProcessEnded)
        {
            return WalState.Ended;
        }
    }

    private bool HoldsTooMuch(WalProgress progress)
    {
        var held = _files.Newest - progress.Held;
        return held > _request.SegmentSize
            && _files.Disk is var disk
            && held > LimitOf(_request.Wal, disk.Free, disk.Blocks * disk.BlockSize);
    }
}
