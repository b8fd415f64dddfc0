using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;

namespace Dr.Sources.MySql.Binlog;

/// <summary>One event of a binary log (format version 4), as MySQL and MariaDB write it.</summary>
/// <param name="HasChecksum">Whether it ends with a CRC-32, as its file's format description says.</param>
internal sealed record BinlogEvent(byte[] Bytes, bool HasChecksum)
{
    public const int HeaderSize = 19;

    private const int ChecksumSize = 4;
    private const int SizeAt = 9;

    // In a format description, after the versions of the log and the server.
    private const int CreatedAt = 52;

    // A table map and a rows event begin with a table ID of six bytes and two bytes of flags.
    private const int TableIdSize = 6;
    private const int SchemaAt = TableIdSize + 2;
    private const byte NoForeignKeyChecksFlag = 2;
    private const byte EndsStatementFlag = 1;

    public BinlogEventType Type => (BinlogEventType)Bytes[4];

    /// <summary>By the server's clock, in whole seconds.</summary>
    public DateTimeOffset Time => DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadUInt32LittleEndian(Bytes));

    public uint ServerId => BinaryPrimitives.ReadUInt32LittleEndian(Bytes.AsSpan(5));

    /// <summary>The offset of the next event in the server's file; 0 if it is not recorded.</summary>
    public uint End => BinaryPrimitives.ReadUInt32LittleEndian(Bytes.AsSpan(13));

    public ReadOnlySpan<byte> Body => Bytes.AsSpan(HeaderSize..^(HasChecksum ? ChecksumSize : 0));

    public bool IsIntact =>
        !HasChecksum
        || Crc32.HashToUInt32(Bytes.AsSpan(..^ChecksumSize))
            == BinaryPrimitives.ReadUInt32LittleEndian(Bytes.AsSpan(^ChecksumSize));

    /// <summary>Written, updated and deleted rows: versions 1 and 2, MySQL's partial JSON updates, and MariaDB's compressed ones.</summary>
    public bool IsRows => (byte)Type is (>= 23 and <= 25) or (>= 30 and <= 32) or 39 or (>= 166 and <= 171);

    /// <summary>Of a format description that was read from the start of its file: the server created the file when it started.</summary>
    public bool IsOfStartup => BinaryPrimitives.ReadUInt32LittleEndian(Body[CreatedAt..]) != 0;

    /// <summary>Of a table map or a rows event.</summary>
    public long TableId => BinaryPrimitives.ReadInt64LittleEndian(Body) & ((1L << (8 * TableIdSize)) - 1);

    /// <summary>Of a rows event: the server releases the mapped tables after it.</summary>
    public bool ChecksForeignKeys => (Body[TableIdSize] & NoForeignKeyChecksFlag) == 0;

    public bool EndsStatement => (Body[TableIdSize] & EndsStatementFlag) != 0;

    /// <summary>Of a table map. Each name is a length, its bytes and a zero.</summary>
    public (string Schema, string Name) Table
    {
        get
        {
            var table = Body[(SchemaAt + Body[SchemaAt] + 2)..];
            return (
                Encoding.UTF8.GetString(Body.Slice(SchemaAt + 1, Body[SchemaAt])),
                Encoding.UTF8.GetString(table.Slice(1, table[0]))
            );
        }
    }

    /// <summary>Reads whole events up to the end of a stream. A format description among them sets whether they have checksums.</summary>
    public static IEnumerable<BinlogEvent> ReadAll(Stream events, bool hasChecksums)
    {
        var header = new byte[HeaderSize];
        while (events.ReadAtLeast(header, HeaderSize, throwOnEndOfStream: false) == HeaderSize)
        {
            var size = BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(SizeAt));
            if (size < HeaderSize || size - HeaderSize > events.Length - events.Position)
            {
                yield break;
            }

            var bytes = new byte[size];
            header.CopyTo(bytes, 0);
            events.ReadExactly(bytes.AsSpan(HeaderSize));
            hasChecksums =
                (BinlogEventType)bytes[4] == BinlogEventType.Format ? bytes[^(ChecksumSize + 1)] == 1 : hasChecksums;
            yield return new BinlogEvent(bytes, hasChecksums);
        }
    }

    /// <summary>This rows event as the last of its statement.</summary>
    public BinlogEvent EndingStatement()
    {
        var body = Body.ToArray();
        body[TableIdSize] |= EndsStatementFlag;
        return With(body);
    }

    /// <summary>This table map for the same table in another schema.</summary>
    public BinlogEvent InSchema(string schema)
    {
        var name = Encoding.UTF8.GetBytes(schema);
        return With([.. Body[..SchemaAt], (byte)name.Length, .. name, .. Body[(SchemaAt + 1 + Body[SchemaAt])..]]);
    }

    private BinlogEvent With(byte[] body)
    {
        byte[] bytes = [.. Bytes.AsSpan(0, HeaderSize), .. body, .. new byte[HasChecksum ? ChecksumSize : 0]];
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(SizeAt), bytes.Length);
        if (HasChecksum)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(
                bytes.AsSpan(^ChecksumSize),
                Crc32.HashToUInt32(bytes.AsSpan(..^ChecksumSize))
            );
        }

        return this with
        {
            Bytes = bytes,
        };
    }
}

/// <summary>The event types that Dr distinguishes, with the servers' numbers.</summary>
internal enum BinlogEventType
{
    Query = 2,
    Format = 15,
    Xid = 16,
    LoadQuery = 18,
    TableMap = 19,
    Incident = 26,
    MySqlGtid = 33,
    AnonymousGtid = 34,
    XaPrepare = 38,
    CompressedTransaction = 40,
    TaggedGtid = 42,
    MariaDbGtid = 162,
    CompressedQuery = 165,
}
