using System.Runtime.InteropServices;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>One record whose checksum is right, as <c>xlogrecord.h</c> describes it. It is valid until the next is read.</summary>
/// <param name="end">Where the next record may begin.</param>
internal readonly ref struct WalRecord(long start, long end, ReadOnlySpan<byte> bytes, int major)
{
    public const int HeaderSize = 24;
    public const int ChecksumOffset = 20;

    private const byte ShortData = 255;
    private const byte LongData = 254;
    private const byte Origin = 253;
    private const byte TopTransaction = 252;

    private const byte HasImage = 0x10;
    private const byte SameRelation = 0x80;
    private const byte HasHole = 0x01;

    private static readonly DateTimeOffset s_epoch = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly ReadOnlySpan<byte> _bytes = bytes;

    public long Start => start;

    public long End => end;

    public int Major => major;

    public uint Transaction => ReadUInt32LittleEndian(_bytes[4..]);

    public long Previous => ReadInt64LittleEndian(_bytes[8..]);

    public byte Info => _bytes[16];

    public uint Checksum => ReadUInt32LittleEndian(_bytes[ChecksumOffset..]);

    // The numbers are those of rmgrlist.h, and of the header of each resource manager.
    public WalKind Kind =>
        (_bytes[17], Info & 0xF0, Info & 0x70) switch
        {
            (0, 0x00, _) => WalKind.Shutdown,
            (0, 0x40, _) => WalKind.Switch,
            (0, 0x60, _) => WalKind.ParameterChange,
            (0, 0x90, _) => WalKind.Promotion,
            (0, 0xB0, _) => WalKind.NewPage,
            (1, _, 0x00 or 0x30) => WalKind.Commit,
            (1, _, 0x10) => WalKind.Prepare,
            (1, _, 0x20) => WalKind.Abort,
            (1, _, 0x40) => WalKind.AbortPrepared,
            (2, 0x10, _) => WalKind.CreateFile,
            (4, var info, _) when info == (major >= 15 ? 0x20 : 0x10) => WalKind.DropDatabase,
            (5, _, _) => WalKind.Tablespace,
            (9, _, 0x50) => WalKind.MultiInsert,
            (10, _, 0x00) => WalKind.Insert,
            (10, _, 0x10) => WalKind.Delete,
            (10, _, 0x20 or 0x40) => WalKind.Update,
            (10, _, 0x70) => WalKind.InPlace,
            _ => WalKind.Other,
        };

    /// <summary>Of the end of a transaction, or of a promotion, by the server's clock.</summary>
    public DateTimeOffset Time =>
        s_epoch.AddTicks(
            ReadInt64LittleEndian(Decode(out _)[(Kind == WalKind.Prepare ? 16 : 0)..]) * TimeSpan.TicksPerMicrosecond
        );

    /// <param name="first">The first block that it changes.</param>
    /// <returns>Its main data.</returns>
    public ReadOnlySpan<byte> Decode(out (RelationFile File, uint Number) first)
    {
        first = default;
        var rest = _bytes[HeaderSize..];
        for (var data = 0; rest.Length > data; )
        {
            switch (rest[0])
            {
                case ShortData:
                    return _bytes[^rest[1]..];
                case LongData:
                    return _bytes[^ReadInt32LittleEndian(rest[1..])..];
                case Origin or TopTransaction:
                    rest = rest[(rest[0] == Origin ? 3 : 5)..];
                    continue;
            }

            var flags = rest[1];
            data += ReadUInt16LittleEndian(rest[2..]);
            rest = rest[4..];
            if ((flags & HasImage) != 0)
            {
                var isCompressed = (rest[4] & (major >= 15 ? 0x1C : 0x02)) != 0;
                data += ReadUInt16LittleEndian(rest);
                rest = rest[(isCompressed && (rest[4] & HasHole) != 0 ? 7 : 5)..];
            }

            if ((flags & SameRelation) == 0)
            {
                first =
                    first == default
                        ? (RelationFile.Read(rest), ReadUInt32LittleEndian(rest[RelationFile.Size..]))
                        : first;
                rest = rest[RelationFile.Size..];
            }

            rest = rest[sizeof(uint)..];
        }

        return [];
    }
}

internal enum WalKind
{
    Other,

    /// <summary>The checkpoint of a shutdown, or the one that ends a crash recovery.</summary>
    Shutdown,
    Switch,
    ParameterChange,
    Promotion,
    NewPage,
    Commit,
    Prepare,
    Abort,
    AbortPrepared,
    CreateFile,
    DropDatabase,
    Tablespace,
    Insert,
    MultiInsert,
    Delete,
    Update,
    InPlace,
}

/// <param name="Database">0 for a table that all databases share.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct RelationFile(uint Database, uint Number)
{
    public const int Size = 12;

    // The tablespace comes first.
    public static RelationFile Read(ReadOnlySpan<byte> bytes) =>
        new(ReadUInt32LittleEndian(bytes[4..]), ReadUInt32LittleEndian(bytes[8..]));
}
