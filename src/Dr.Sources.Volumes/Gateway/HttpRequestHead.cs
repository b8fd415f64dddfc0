using System.Globalization;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>The request line and the headers that the gateway uses.</summary>
/// <param name="Path">Without the query.</param>
/// <param name="Length">Of the body.</param>
internal sealed record HttpRequestHead(string Method, string Path, long Length, string Authorization, string? Range)
{
    /// <exception cref="IOException">It is malformed, or its body has no length.</exception>
    public static HttpRequestHead Parse(string text)
    {
        var lines = text.Split("\r\n");
        var headers = lines
            .Skip(1)
            .Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries))
            .ToLookup(pair => pair[0], pair => pair[^1], StringComparer.OrdinalIgnoreCase);
        return lines[0].Split(' ') is [var method, var target, "HTTP/1.1"] && LengthOf(target, headers) is { } length
            ? new(
                method,
                target.Split('?')[0],
                length,
                headers["Authorization"].FirstOrDefault(""),
                headers["Range"].FirstOrDefault()
            )
            : throw new IOException("the request is not valid HTTP/1.1");
    }

    /// <summary>The requested bytes, limited to a file of that size; null if the range is invalid or begins after the end.</summary>
    public (long Offset, long Count)? RangeOf(long size) =>
        (Range ?? "bytes=0-").Split('=', '-') is ["bytes", var first, var last]
        && Number(first) is { } offset
        && (last.Length == 0 ? size - 1 : Number(last)) is { } end
        && offset <= Math.Min(end, size - 1)
            ? (offset, Math.Min(end, size - 1) - offset + 1)
            : null;

    public override string ToString() => $"{Method} {Path}";

    // restic sends only one chunked body: the empty one of the request that creates a repository.
    private static long? LengthOf(string target, ILookup<string, string> headers) =>
        !headers.Contains("Transfer-Encoding") ? Number(headers["Content-Length"].FirstOrDefault("0"))
        : target == "/?create=true" ? "0\r\n\r\n".Length
        : null;

    private static long? Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
