using System.Buffers.Binary;
using System.Net.Sockets;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>A connection that is closed if a pending read or write makes no progress.</summary>
/// <remarks>
/// Progress is measured in the kernel, as bytes that the peer acknowledged. Bytes written to the socket are not a good measure:
/// it buffers megabytes, which on a slow link take longer to send than any sensible timeout.
/// </remarks>
internal sealed class WatchedConnection : ForwardReadStream
{
    private const int TcpLevel = 6;
    private const int TcpInfoOption = 11;
    private const int AckedOffset = 120; // of tcpi_bytes_acked in struct tcp_info (linux/tcp.h)
    private const int ReceivedOffset = 128; // of tcpi_bytes_received
    private readonly Socket _socket;
    private readonly NetworkStream _inner;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _clock;
    private readonly ITimer _timer;
    private (ulong, ulong) _seen;
    private long _seenAt;
    private int _waiting;
    private volatile bool _stalled;

    public WatchedConnection(Socket socket, TimeSpan timeout, TimeProvider clock)
    {
        (_socket, _timeout, _clock) = (socket, timeout, clock);
        _inner = new NetworkStream(socket, ownsSocket: true);
        _seenAt = clock.GetTimestamp();
        _timer = clock.CreateTimer(_ => Inspect(), null, timeout / 4, timeout / 4);
    }

    public override bool CanWrite => true;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        BeginWaiting();
        try
        {
            var read = await _inner.ReadAsync(buffer, cancellationToken);
            // If the socket is closed during a read, the read may look like a normal end of stream.
            return read == 0 && _stalled ? throw new IOException("the connection was closed") : read;
        }
        catch (Exception error) when (_stalled && error is not OperationCanceledException)
        {
            throw Stalled(error);
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        BeginWaiting();
        try
        {
            await _inner.WriteAsync(buffer, cancellationToken);
        }
        catch (Exception error) when (_stalled && error is not OperationCanceledException)
        {
            throw Stalled(error);
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Write(byte[] buffer, int offset, int count) =>
        WriteAsync(buffer.AsMemory(offset, count), CancellationToken.None).AsTask().GetAwaiter().GetResult();

    protected override void Dispose(bool disposing)
    {
        _timer.Dispose();
        _inner.Dispose();
        base.Dispose(disposing);
    }

    // Time without a pending operation, while the consumer was busy, does not count as a stall.
    private void BeginWaiting()
    {
        if (Interlocked.Increment(ref _waiting) == 1)
        {
            Volatile.Write(ref _seenAt, _clock.GetTimestamp());
        }
    }

    private void Inspect()
    {
        var moved = Moved();
        if (moved != _seen || Volatile.Read(ref _waiting) == 0)
        {
            _seen = moved;
            Volatile.Write(ref _seenAt, _clock.GetTimestamp());
        }
        else if (_clock.GetElapsedTime(Volatile.Read(ref _seenAt)) >= _timeout)
        {
            _stalled = true;
            _inner.Dispose();
        }
    }

    private (ulong Acked, ulong Received) Moved()
    {
        Span<byte> facts = stackalloc byte[ReceivedOffset + sizeof(ulong)];
        try
        {
            _socket.GetRawSocketOption(TcpLevel, TcpInfoOption, facts);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The socket was closed since the last poll, and the timer is disposed with it.
            return _seen;
        }

        return (Word(facts[AckedOffset..]), Word(facts[ReceivedOffset..]));
    }

    private static ulong Word(ReadOnlySpan<byte> bytes) =>
        BitConverter.IsLittleEndian
            ? BinaryPrimitives.ReadUInt64LittleEndian(bytes)
            : BinaryPrimitives.ReadUInt64BigEndian(bytes);

    private StalledConnectionException Stalled(Exception error) => new(_timeout, error);
}
