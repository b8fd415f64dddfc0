using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Format.Scripts;

namespace Dr.Sources.MySql.Rows;

/// <summary>Writes INSERT statements, one row per line. Each ends with <c>;</c> and a newline, a sequence that never occurs inside one.</summary>
/// <remarks>Requires the binary client character set and backslash escapes. A statement is at most 1 MiB, or one larger row.</remarks>
public sealed class InsertWriter
{
    // Most tables are small, and there may be thousands of them.
    private const int SmallestCapacity = 16 << 10;
    private const int LargestKept = InsertRows.LargestInsert * 2;

    // Overhead per value (punctuation, or digits beyond twice a number's bytes) and per row.
    private const int MaxAround = 48;
    private const int SmallestRow = 16;

    // A single-row statement is written in pieces of this size.
    private const int Piece = 64 << 10;
    private readonly Stream _sink;
    private readonly byte[] _head;
    private readonly ColumnKind[] _kinds;
    private readonly long[] _unkept;
    private byte[] _statement = new byte[SmallestCapacity];
    private int _size;
    private long _gone;
    private bool _isLarge;

    /// <param name="table">The table's name; the schema is the session's.</param>
    /// <param name="columns">In the order of the values.</param>
    /// <param name="sink">Gets whole statements.</param>
    public InsertWriter(string table, IReadOnlyList<ColumnRule> columns, Stream sink)
    {
        var names = Sql.Names(columns.Select(column => column.Facts.Name));
        _head = Encoding.UTF8.GetBytes($"INSERT INTO {Sql.Name(table)} ({names}) VALUES\n");
        _kinds = [.. columns.Select(column => column.Facts.Kind)];
        _unkept = new long[_kinds.Length];
        _sink = sink;
    }

    /// <summary>Bytes of the largest statement so far: what a server's packet has to hold.</summary>
    public long Largest { get; private set; }

    /// <summary>For each column, the number of values that no literal can restore exactly.</summary>
    public IReadOnlyList<long> Unkept => _unkept;

    public void Add(RowBuffer row)
    {
        if (row.Size > InsertRows.LargestInsert)
        {
            AddLarge(row);
            return;
        }

        var before = _size;
        // Reserve once per row: reserving per value took longer than writing most values.
        Reserve(_head.Length + SmallestRow + (_kinds.Length * MaxAround) + (row.Size * 2L));
        Append(before == 0 ? _head : ",\n"u8);
        var begin = _size;
        AddValues(row);
        if (_size + 2 > InsertRows.LargestInsert && before > 0)
        {
            MoveToNextStatement(before, begin);
        }
    }

    /// <summary>Writes what is left.</summary>
    public void End()
    {
        if (_size > 0)
        {
            Write(_size);
            _size = 0;
        }
    }

    // Streamed, because a 16 MiB row is twice that as text, and every connection may read one.
    private void AddLarge(RowBuffer row)
    {
        End();
        Reserve(_head.Length + SmallestRow + MaxAround + (4 * Piece));
        Append(_head);
        _isLarge = true;
        AddValues(row);
        _isLarge = false;
        End();
    }

    private void AddValues(RowBuffer row)
    {
        _statement[_size++] = (byte)'(';
        for (var column = 0; column < _kinds.Length; column++)
        {
            if (column > 0)
            {
                _statement[_size++] = (byte)',';
            }

            if (row.IsNull(column))
            {
                Append("NULL"u8);
            }
            else
            {
                AddValue(row, column);
            }

            LetGo();
        }

        _statement[_size++] = (byte)')';
    }

    /// <summary>Flushes the buffered part of a large row, so that the next piece fits at two characters per byte.</summary>
    private void LetGo()
    {
        if (_isLarge && _size > Piece)
        {
            _sink.Write(_statement, 0, _size);
            _gone += _size;
            _size = 0;
        }
    }

    private void MoveToNextStatement(int end, int begin)
    {
        var row = _statement.AsSpan(begin, _size - begin).ToArray();
        Write(end);
        _size = 0;
        Reserve(_head.Length + row.Length + SmallestRow);
        Append(_head);
        Append(row);
    }

    private void Write(int size)
    {
        _size = size;
        Reserve(SmallestRow);
        Append(";\n"u8);
        Largest = Math.Max(Largest, _gone + _size);
        _gone = 0;
        _sink.Write(_statement, 0, _size);
        if (_statement.Length > LargestKept)
        {
            _statement = new byte[SmallestCapacity];
        }
    }

    private void AddValue(RowBuffer row, int column)
    {
        var value = row[column];
        switch (_kinds[column])
        {
            case ColumnKind.Number:
                Append(value);
                break;
            // A bare -0 would be the integer, which has no sign.
            case ColumnKind.Real when BitConverter.ToDouble(value) is 0 and var zero && double.IsNegative(zero):
                Append("-0e0"u8);
                break;
            case ColumnKind.Real:
                AddReal(BitConverter.ToDouble(value));
                break;
            case ColumnKind.Binary:
                AddHexadecimal(value);
                break;
            case ColumnKind.Json when row.MarkOf(column) is { IsEmpty: false } mark:
                AddTyped(row, value, mark, column);
                break;
            case ColumnKind.Json or ColumnKind.Packed:
                Append("_utf8mb4"u8);
                AddQuoted(value);
                break;
            default:
                AddBytes(value);
                break;
        }
    }

    private void AddTyped(RowBuffer row, ReadOnlySpan<byte> value, ReadOnlySpan<byte> mark, int column)
    {
        var typed = TypedDocument.Of(value, mark);
        Reserve(MaxAround + (_isLarge ? 0 : value.Length * 2L));
        _unkept[column] += typed is null ? 1 : 0;
        Append(typed is null ? "_utf8mb4"u8 : "JSON_SET(_utf8mb4"u8);
        AddQuoted(value);
        foreach (var part in typed ?? [])
        {
            var typedValue = Encoding.UTF8.GetBytes(part.Value);
            Reserve(MaxAround + (part.Path.Length * 2L) + typedValue.Length);
            Append(",_utf8mb4"u8);
            AddQuoted(part.Path);
            Append(","u8);
            Append(typedValue);
        }

        // Reserve for the rest of the row, as if none of it had been written.
        Reserve(SmallestRow + (_isLarge ? 4L * Piece : (_kinds.Length * MaxAround) + (row.Size * 2L)));
        Append(typed is null ? ""u8 : ")"u8);
    }

    private void AddBytes(ReadOnlySpan<byte> value)
    {
        if (Utf8.IsValid(value))
        {
            AddQuoted(value);
        }
        else
        {
            AddHexadecimal(value);
        }
    }

    // The shortest digits that round-trip.
    private void AddReal(double value)
    {
        value.TryFormat(_statement.AsSpan(_size), out var written, "R", CultureInfo.InvariantCulture);
        _size += written;
    }

    private void AddHexadecimal(ReadOnlySpan<byte> value)
    {
        if (value.IsEmpty)
        {
            Append("''"u8);
            return;
        }

        Append("0x"u8);
        for (; value.Length > Piece; value = value[Piece..])
        {
            AddDigits(value[..Piece]);
            LetGo();
        }

        AddDigits(value);
    }

    private void AddDigits(ReadOnlySpan<byte> value)
    {
        Convert.TryToHexStringLower(value, _statement.AsSpan(_size), out var written);
        _size += written;
    }

    private void AddQuoted(ReadOnlySpan<byte> value)
    {
        _statement[_size++] = (byte)'\'';
        for (; value.Length > Piece; value = value[Piece..])
        {
            AddEscaped(value[..Piece]);
            LetGo();
        }

        AddEscaped(value);
        _statement[_size++] = (byte)'\'';
    }

    private void AddEscaped(ReadOnlySpan<byte> value) => _size += EscapedText.Write(value, _statement.AsSpan(_size));

    private void Append(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_statement.AsSpan(_size));
        _size += bytes.Length;
    }

    private void Reserve(long size)
    {
        var needed = _size + size;
        if (needed > _statement.Length)
        {
            var wanted = Math.Max(needed, Math.Min(_statement.Length * 2L, Array.MaxLength));
            Array.Resize(ref _statement, (int)Math.Min(wanted, Array.MaxLength));
        }
    }
}
