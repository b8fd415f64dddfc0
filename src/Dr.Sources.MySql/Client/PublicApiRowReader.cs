using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using MySqlConnector;

namespace Dr.Sources.MySql.Client;

/// <summary>The slower fallback for <see cref="RowWire"/>. Every column of the query must be a binary string, JSON or a DOUBLE.</summary>
internal sealed class PublicApiRowReader(MySqlConnection connection) : IRowReader
{
    private const byte Null = 0xFB;
    private const byte EightByteLength = 0xFE;
    private readonly MySqlCommand _command = connection.CreateCommand();
    private readonly ArrayBufferWriter<byte> _row = new();
    private MySqlDataReader? _reader;
    private volatile bool _isClosed;

    public bool HasEnded { get; private set; }

    public void Ask(string sql)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        _command.CommandText = sql;
        _reader = _command.ExecuteReader();
    }

    public bool TryRead(out ReadOnlySpan<byte> row)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        _row.ResetWrittenCount();
        HasEnded = HasEnded || !_reader!.Read();
        for (var column = 0; !HasEnded && column < _reader!.FieldCount; column++)
        {
            Append(_reader.GetValue(column));
        }

        row = _row.WrittenSpan;
        return !HasEnded;
    }

    public void Close()
    {
        _isClosed = true;
        _command.Cancel();
    }

    public void Dispose()
    {
        try
        {
            _reader?.Dispose();
        }
        catch (Exception exception) when (DatabaseErrors.IsOurs(exception))
        {
            // why: unread rows remain only after a failure or a cancellation, and that is the error to report
        }

        _command.Dispose();
    }

    private void Append(object value)
    {
        if (value is DBNull)
        {
            _row.Write([Null]);
            return;
        }

        var bytes = value switch
        {
            byte[] binary => binary,
            ReadOnlyMemory<float> vector => MemoryMarshal.AsBytes(vector.Span).ToArray(),
            string json => Encoding.UTF8.GetBytes(json),
            double real => Encoding.ASCII.GetBytes(real.ToString("R", CultureInfo.InvariantCulture)),
            _ => throw new InvalidOperationException($"cannot read a column of type {value.GetType().Name} as bytes"),
        };
        _row.Write([EightByteLength]);
        BinaryPrimitives.WriteInt64LittleEndian(_row.GetSpan(sizeof(long)), bytes.Length);
        _row.Advance(sizeof(long));
        _row.Write(bytes);
    }
}
