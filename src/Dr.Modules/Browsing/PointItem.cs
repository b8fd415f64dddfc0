using System.IO.Hashing;

namespace Dr.Modules.Browsing;

/// <summary>An object, key, table or file in a point.</summary>
/// <param name="Name">Without the part.</param>
/// <param name="Size">Plain bytes; null if they were not measured.</param>
/// <param name="Fingerprint">Equal for equal content. Never printed, because it would confirm a guess at a secret.</param>
public sealed record PointItem(string Name, long? Size, UInt128 Fingerprint)
{
    /// <summary>Identifies the item across points, in which its name may be spelled differently.</summary>
    public string Key { get; init; } = Name;

    /// <summary>Null unless it is a table.</summary>
    public long? Rows { get; init; }

    public static UInt128 FingerprintOf(ReadOnlySpan<byte> content) => XxHash128.HashToUInt128(content);

    /// <summary>Whether a name is the prefix itself or continues it after a separator. An empty prefix covers every name.</summary>
    public static bool IsBelow(string name, string prefix, char separator) =>
        name.StartsWith(prefix, StringComparison.Ordinal)
        && (
            prefix.Length == 0
            || name.Length == prefix.Length
            || prefix[^1] == separator
            || name[prefix.Length] == separator
        );
}
