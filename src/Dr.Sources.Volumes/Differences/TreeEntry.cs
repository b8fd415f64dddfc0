using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Dr.Sources.Volumes.Editing;

namespace Dr.Sources.Volumes.Differences;

/// <summary>An entry of one of restic's trees, as a restore sees it. Pure.</summary>
internal sealed class TreeEntry(JsonElement node)
{
    // restic cuts a run of zeros into blobs of its smallest size, and restores those as holes.
    private const int ZeroBlobSize = 512 << 10;
    private static readonly string s_zeroBlob = Convert.ToHexStringLower(SHA256.HashData(new byte[ZeroBlobSize]));

    public JsonElement Node => node;

    /// <summary>A key of <see cref="TreeName"/>.</summary>
    public string Name { get; } = TreeName.KeyOfQuoted(node.GetProperty("name").GetString()!);

    public string Type { get; } = node.GetProperty("type").GetString()!;

    public bool IsFile => Type == "file";

    /// <summary>The id of its tree; null unless it is a directory.</summary>
    public string? Subtree => Type == "dir" ? Text("subtree") : null;

    /// <summary>0 unless it is a file.</summary>
    public long Size => IsFile ? Find("size")?.GetInt64() ?? 0 : 0;

    /// <summary>The ids of its blobs.</summary>
    public string[] Content => field ??= [.. List("content").Select(blob => blob.GetString()!)];

    public long HoleBytes => (long)Content.Count(blob => blob == s_zeroBlob) * ZeroBlobSize;

    /// <summary>The same for all hard links of one file; null if it has no other name.</summary>
    public string? Inode =>
        Subtree is null && Find("links")?.GetUInt64() > 1 ? $"{Text("device_id")} {Text("inode")}" : null;

    public (long Seconds, int Nanoseconds) Modified => ParseTime(Text("mtime"));

    /// <summary>Whether a restore gives both the same owner, mode, time, attributes and target.</summary>
    public bool HasMetadataOf(TreeEntry other) => Metadata() == other.Metadata() && Modified == other.Modified;

    // RFC 3339 with the node's time zone. .NET would round the nanoseconds.
    private static (long, int) ParseTime(string text)
    {
        var parts = text.Split('.');
        var fraction = parts is [_, var rest] ? string.Concat(rest.TakeWhile(char.IsAsciiDigit)) : "";
        var whole = parts[0] + (parts is [_, var end] ? end[fraction.Length..] : "");
        return DateTimeOffset.TryParse(whole, CultureInfo.InvariantCulture, out var time)
            ? (time.ToUnixTimeSeconds(), int.Parse(fraction.PadRight(9, '0'), CultureInfo.InvariantCulture))
            : default;
    }

    private string Metadata()
    {
        var target =
            Find("linktarget_raw")?.GetString() ?? Convert.ToBase64String(Encoding.UTF8.GetBytes(Text("linktarget")));
        var attributes = List("extended_attributes")
            .Select(attribute => $"{attribute.GetProperty("name")}={attribute.GetProperty("value")}")
            .Order(StringComparer.Ordinal);
        var device = Type is "dev" or "chardev" ? Find("device")?.GetUInt64() ?? 0 : 0;
        var mode = Find("mode")?.GetUInt32() ?? 0;
        return $"{mode} {Text("uid")} {Text("gid")} {device} {target} {string.Join('\0', attributes)}";
    }

    private JsonElement? Find(string name) =>
        node.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    private string Text(string name) => $"{Find(name)}";

    private JsonElement[] List(string name) => Find(name) is { } list ? [.. list.EnumerateArray()] : [];
}
