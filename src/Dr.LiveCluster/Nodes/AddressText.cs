using System.Text.RegularExpressions;

namespace Dr.LiveCluster.Nodes;

/// <summary>Finds an address or a host name in a text, but not as part of a longer one.</summary>
public static class AddressText
{
    public static bool Contains(string text, string address) => Pattern(address).IsMatch(text);

    /// <param name="old">Null leaves the text unchanged.</param>
    public static string Replace(string text, string? old, string address) =>
        old is null ? text : Pattern(old).Replace(text, address);

    private static Regex Pattern(string address) =>
        new($@"(?<![\w.]){Regex.Escape(address)}(?![\w.])", RegexOptions.None, Regex.InfiniteMatchTimeout);
}
