using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using Dr.Sources.MySql.Format.Scripts;

namespace Dr.Sources.MySql.Client;

/// <summary>The parameters of a prepared statement in wire format: NULL bitmap, types, values.</summary>
/// <remarks>Numbers get the type that the server's parser would assign; the rest is sent as bytes. A column then stores the same value
/// as for the literal.</remarks>
internal sealed class ParameterBlock
{
    private const int TypeSize = 2;

    // The most that a value can grow compared with its text: eight bytes for one digit.
    private const int MaxMore = 8;
    private const byte Double = 5;
    private const byte Null = 6;
    private const byte LongLong = 8;
    private const byte Decimal = 246;
    private const byte Blob = 252;
    private const byte Unsigned = 0x80;
    private const byte SizeOfThreeBytes = 0xFD;
    private readonly int _nulls;
    private readonly int _types;
    private readonly int _values;
    private readonly byte[] _bytes;
    private int _count;
    private int _size;

    /// <param name="head">The fixed prefix of the block.</param>
    /// <param name="count">The number of values.</param>
    /// <param name="text">The maximum size of the values as text.</param>
    public ParameterBlock(ReadOnlySpan<byte> head, int count, int text)
    {
        _nulls = head.Length;
        _types = _nulls + ((count + 7) / 8) + 1;
        _values = _types + (TypeSize * count);
        _bytes = new byte[_values + text + (MaxMore * count)];
        head.CopyTo(_bytes);
        _bytes[_types - 1] = 1; // the types follow
    }

    public ReadOnlyMemory<byte> Bytes => _bytes.AsMemory(0, _size);

    public void Clear()
    {
        _bytes.AsSpan(_nulls, _types - 1 - _nulls).Clear();
        (_count, _size) = (0, _values);
    }

    public void Add(LiteralKind kind, ReadOnlySpan<byte> literal)
    {
        var type = kind switch
        {
            LiteralKind.Null => AddNull(),
            LiteralKind.Number => AddNumber(literal),
            LiteralKind.Text => AddText(literal),
            _ => AddHexadecimal(literal),
        };
        BinaryPrimitives.WriteUInt16LittleEndian(_bytes.AsSpan(_types + (TypeSize * _count)), type);
        _count++;
    }

    private ushort AddNull()
    {
        _bytes[_nulls + (_count / 8)] |= (byte)(1 << (_count % 8));
        return Null;
    }

    private ushort AddNumber(ReadOnlySpan<byte> digits)
    {
        if (Utf8Parser.TryParse(digits, out long whole, out var used) && used == digits.Length)
        {
            BinaryPrimitives.WriteInt64LittleEndian(Next(sizeof(long)), whole);
            return LongLong;
        }

        if (Utf8Parser.TryParse(digits, out ulong large, out used) && used == digits.Length)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(Next(sizeof(ulong)), large);
            return LongLong | (Unsigned << 8);
        }

        if (digits.IndexOfAny("eE"u8) >= 0)
        {
            var real = double.Parse(digits, NumberStyles.Float, CultureInfo.InvariantCulture);
            BinaryPrimitives.WriteDoubleLittleEndian(Next(sizeof(double)), real);
            return Double;
        }

        digits.CopyTo(NextSized(digits.Length));
        return Decimal;
    }

    private ushort AddText(ReadOnlySpan<byte> text)
    {
        var place = _size;
        NextSized(0);
        while (text.IndexOf((byte)'\\') is >= 0 and var escape)
        {
            text[..escape].CopyTo(Next(escape));
            Next(1)[0] = SqlQuoting.Unescaped(text[escape + 1]);
            text = text[(escape + 2)..];
        }

        text.CopyTo(Next(text.Length));
        SetSize(place, _size - place - sizeof(int));
        return Blob;
    }

    private ushort AddHexadecimal(ReadOnlySpan<byte> digits)
    {
        var status = Convert.FromHexString(digits, NextSized(digits.Length / 2), out _, out _);
        return status == OperationStatus.Done
            ? Blob
            : throw new FormatException($"0x is followed by {digits.Length} characters that are not valid hexadecimal");
    }

    private Span<byte> NextSized(int size)
    {
        SetSize(_size, size);
        _size += sizeof(int);
        return Next(size);
    }

    // A length-encoded integer: one marker byte and three bytes of length.
    private void SetSize(int place, int size) =>
        BinaryPrimitives.WriteInt32LittleEndian(_bytes.AsSpan(place), (size << 8) | SizeOfThreeBytes);

    private Span<byte> Next(int size)
    {
        _size += size;
        return _bytes.AsSpan(_size - size, size);
    }
}
