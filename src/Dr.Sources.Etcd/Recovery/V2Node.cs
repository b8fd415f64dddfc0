using System.Text.RegularExpressions;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>One key or folder of a v2 store.</summary>
/// <param name="Key">The full path, starting with <c>/</c>.</param>
/// <param name="Value">Null for a folder.</param>
/// <param name="Seconds">The remaining TTL; null if it does not expire.</param>
public sealed partial record V2Node(string Key, string? Value, long? Seconds)
{
    /// <summary>Whether this is a host's flannel subnet lease.</summary>
    public bool IsSubnet => Value is not null && Subnet().IsMatch(Key);

    public bool IsIn(V2Node folder) =>
        Key.StartsWith(folder.Key, StringComparison.Ordinal)
        && (Key.Length == folder.Key.Length || Key[folder.Key.Length] == '/');

    // flannel's prefix may have any name. With IPv6 enabled, `&` and the second range follow.
    [GeneratedRegex("/subnets/[0-9.]+-[0-9]+(&[^/]+)?$", RegexOptions.CultureInvariant)]
    private static partial Regex Subnet();
}
