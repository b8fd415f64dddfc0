using System.Buffers.Text;
using System.IO.Compression;
using System.Text;
using Dr.Infrastructure.Redaction;

namespace Dr.Sources.Kubernetes.Leaks;

/// <summary>Scans base64, padded or not: text, objects, compressed data (Helm releases, Rancher's applied state), nested base64 and DER keys.</summary>
internal static class EncodedContent
{
    private const int Shortest = 24;

    // Limits the cost of a decompression bomb.
    private const int LargestExpanded = 16 << 20;
    private const int Deepest = 3;
    private static readonly UTF8Encoding s_strict = new(false, true);

    /// <summary>The kind of leak in the decoded bytes; null if there is none or the text is not base64.</summary>
    /// <param name="depth">The number of layers already decoded.</param>
    public static LeakKind? Find(string text, int depth = 0)
    {
        if (depth >= Deepest || text.Length < Shortest)
        {
            return null;
        }

        if (!Base64.IsValid(text, out var length))
        {
            text = Padded(text);
            if (!Base64.IsValid(text, out length))
            {
                return null;
            }
        }

        return FindIn(Decode(text, length), depth);
    }

    // Rancher omits the padding. Line breaks do not count towards the length.
    private static string Padded(string text) =>
        (text.Count(letter => !char.IsWhiteSpace(letter)) % 4) switch
        {
            2 => text.TrimEnd() + "==",
            3 => text.TrimEnd() + "=",
            _ => text,
        };

    private static byte[] Decode(string text, int length)
    {
        var bytes = new byte[length];
        Convert.TryFromBase64String(text, bytes, out _);
        return bytes;
    }

    private static LeakKind? FindIn(byte[] bytes, int depth)
    {
        if (bytes is [0x1f, 0x8b, ..])
        {
            bytes = Expand(bytes);
            if (IsChart(bytes))
            {
                return null;
            }
        }

        if (DerKey.IsPrivate(bytes))
        {
            return LeakKind.PrivateKey;
        }

        var text = AsText(bytes);
        return ObjectScan.FindIn(text, depth + 1)
            ?? (TextScan.Find(text) is [var leak, ..] ? leak.Kind : Find(text.Trim(), depth + 1));
    }

    // why: a packaged Helm chart is published code with example values, and redacting it would destroy the whole archive
    private static bool IsChart(ReadOnlySpan<byte> tar) =>
        tar.Length > 512 && tar[257..].StartsWith("ustar"u8) && tar.IndexOf("/Chart.yaml\0"u8) >= 0;

    private static string AsText(byte[] bytes)
    {
        try
        {
            return s_strict.GetString(bytes);
        }
        catch (DecoderFallbackException)
        {
            // why: the patterns are ASCII, and text in an old encoding or around binary data still shows them
            return Encoding.Latin1.GetString(bytes);
        }
    }

    private static byte[] Expand(byte[] bytes)
    {
        using var expanded = new MemoryStream();
        try
        {
            using var gzip = new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress);
            var buffer = new byte[64 * 1024];
            for (int read; expanded.Length < LargestExpanded && (read = gzip.Read(buffer)) > 0; )
            {
                expanded.Write(buffer, 0, read);
            }
        }
        catch (InvalidDataException)
        {
            // Data can start like gzip by chance, so both the expanded part and the raw bytes are scanned.
            expanded.Write(bytes);
        }

        return expanded.ToArray();
    }
}
