using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization;
using Dr.Json;

namespace Dr.Sources.MySql.Format;

/// <summary>An order-independent digest of rows: their count, and the sum of their digests modulo 2¹²⁸. Written <c>ROWS:32 hex digits</c>.</summary>
/// <remarks>
/// Equal rows give equal digests on any version and flavour (see <see cref="RowBuffer"/>); different rows collide with a probability of
/// 2⁻¹²⁸. The digests of a table's parts add up to the table's. It detects accidents only; the signature protects against tampering.
/// </remarks>
[StructLayout(LayoutKind.Auto)]
[JsonConverter(typeof(Converter))]
public readonly record struct TableDigest(long Rows, UInt128 Sum)
{
    public static TableDigest Empty => default;

    public static TableDigest operator +(TableDigest left, TableDigest right) => Add(left, right);

    public static TableDigest Add(TableDigest left, TableDigest right) =>
        new(left.Rows + right.Rows, unchecked(left.Sum + right.Sum));

    /// <summary>The digest of the union of the parts.</summary>
    public static TableDigest Total(IEnumerable<TableDigest> parts) => parts.Aggregate(Empty, Add);

    public static bool TryParse([NotNullWhen(true)] string? text, out TableDigest digest)
    {
        digest = default;
        if (text?.Split(':') is not [var rows, { Length: 32 } sum])
        {
            return false;
        }

        var valid =
            long.TryParse(rows, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            & UInt128.TryParse(sum, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value);
        digest = valid ? new TableDigest(count, value) : default;
        return valid;
    }

    public override string ToString() => $"{Rows}:{Sum:x32}";

    private sealed class Converter() : TextConverter<TableDigest>(TableDigest.TryParse);
}
