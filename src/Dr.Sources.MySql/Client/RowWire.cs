using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;
using MySqlConnector;

namespace Dr.Sources.MySql.Client;

/// <summary>Runs one SELECT and returns each row as the raw bytes that the server sent, from one buffer.</summary>
/// <remarks>
/// MySqlConnector tracks every column of every row for conversions that Dr does not need; that took a quarter of a dump's CPU time
/// (docs/decisions/0007). The library still owns the connection, as with <see cref="StatementWire"/>.
/// </remarks>
internal sealed class RowWire : IRowReader
{
    private const int HeaderSize = 4;
    private const int LargestPacket = 0xFFFFFF;
    private const int Capacity = 256 * 1024;
    private const byte Refused = 0xFF;
    private const byte End = 0xFE;
    private readonly object _session;
    private readonly Stream _stream;
    private readonly TimeSpan _timeout;
    private byte[] _buffer = ArrayPool<byte>.Shared.Rent(Capacity);
    private MemoryStream? _joined;
    private int _begin;
    private int _filled;

    /// <param name="connection">Busy until the last row is read.</param>
    /// <param name="timeout">The read timeout.</param>
    public RowWire(MySqlConnection connection, TimeSpan timeout)
    {
        (_session, _timeout) = (StatementWire.SessionOf(connection), timeout);
        _stream = StatementWire.StreamOf(_session);
        _stream.ReadTimeout = (int)Math.Min(int.MaxValue, timeout.TotalMilliseconds);
    }

    public bool HasEnded { get; private set; }

    public void Ask(string sql)
    {
        _stream.Write(StatementWire.Packet(_session, Encoding.UTF8.GetBytes(sql)));
        var first = Packet();
        if (first[0] == Refused)
        {
            throw Refusal(first);
        }

        var head = first[0] == 0xFC ? 3 : 1;
        var columns = first[0] == 0xFC ? BinaryPrimitives.ReadUInt16LittleEndian(first[1..]) : first[0];
        // The column count may be followed by a "metadata follows" flag, which is always set for text queries.
        if (first[0] is 0 or 0xFB or > 0xFC || first[head..] is not ([] or [1]))
        {
            throw new IOException($"unexpected response to a query: {first[0]:x2}");
        }

        for (var left = columns + (StatementWire.HasOneEnd(_session) ? 0 : 1); left > 0; left--)
        {
            Packet();
        }
    }

    public bool TryRead(out ReadOnlySpan<byte> row)
    {
        row = HasEnded ? [End] : Packet();
        if (row[0] == End && row.Length < LargestPacket)
        {
            HasEnded = true;
            return false;
        }

        return row[0] == Refused ? throw Refusal(row) : true;
    }

    public void Close() => _stream.Dispose();

    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = [];
    }

    private ReadOnlySpan<byte> Packet()
    {
        Have(HeaderSize);
        var size = SizeAt(_begin);
        if (size == LargestPacket)
        {
            return Joined();
        }

        _joined = null;
        Have(HeaderSize + size);
        var packet = _buffer.AsSpan(_begin + HeaderSize, size);
        _begin += HeaderSize + size;
        return size > 0 ? packet : throw new IOException("an empty packet");
    }

    // A maximum-size packet is always followed by another one, which may be empty.
    private ReadOnlySpan<byte> Joined()
    {
        // Reuse the buffer: large rows come in runs, and each would otherwise leave its size in garbage.
        var joined = _joined ??= new MemoryStream(LargestPacket + Capacity);
        joined.SetLength(0);
        int size;
        do
        {
            Have(HeaderSize);
            size = SizeAt(_begin);
            _begin += HeaderSize;
            for (var left = size; left > 0; )
            {
                Have(1);
                var piece = Math.Min(left, _filled - _begin);
                joined.Write(_buffer, _begin, piece);
                _begin += piece;
                left -= piece;
            }
        } while (size == LargestPacket);
        return joined.GetBuffer().AsSpan(0, (int)joined.Length);
    }

    private int SizeAt(int at) => _buffer[at] | (_buffer[at + 1] << 8) | (_buffer[at + 2] << 16);

    private void Have(int bytes)
    {
        if (_filled - _begin < bytes)
        {
            EnsureCapacity(bytes);
            while (_filled < bytes)
            {
                Fill();
            }
        }
    }

    // Shrinks the buffer again after a large row.
    private void EnsureCapacity(int bytes)
    {
        var held = _filled - _begin;
        var isOversized = _buffer.Length > 2 * Capacity && Math.Max(bytes, held) <= Capacity;
        var target =
            bytes > _buffer.Length || isOversized ? ArrayPool<byte>.Shared.Rent(Math.Max(bytes, Capacity)) : _buffer;
        Buffer.BlockCopy(_buffer, _begin, target, 0, held);
        if (target != _buffer)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
        }

        (_buffer, _begin, _filled) = (target, 0, held);
    }

    private void Fill()
    {
        try
        {
            var read = _stream.Read(_buffer, _filled, _buffer.Length - _filled);
            _filled += read > 0 ? read : throw new EndOfStreamException("the server closed the connection");
        }
        catch (IOException exception)
            when (exception.GetBaseException()
                    is SocketException { SocketErrorCode: SocketError.TimedOut or SocketError.WouldBlock }
            )
        {
            Close();
            throw StatementWire.Failure(
                MySqlErrorCode.CommandTimeoutExpired,
                "HY000",
                $"the server has sent nothing for {_timeout.TotalSeconds:0} s"
            );
        }
    }

    private MySqlException Refusal(ReadOnlySpan<byte> answer)
    {
        HasEnded = true;
        return StatementWire.Refusal(answer);
    }
}
