using System.Text;
using Dr.Errors;
using Dr.Json;
using Dr.Signing;

namespace Dr.Segments;

/// <summary>Reads the first two lines of a segment: its header and the signature of that.</summary>
internal static class SignedHeader
{
    /// <exception cref="IntegrityException">They are incomplete, or no trusted key has signed them.</exception>
    public static SegmentHeader Parse(ReadOnlySpan<byte> head, ObjectKey key, IReadOnlyList<TrustedKey> trusted)
    {
        var end = head.IndexOf((byte)'\n');
        var signatureLength = end < 0 ? -1 : head[(end + 1)..].IndexOf((byte)'\n');
        var signature = new byte[64];
        if (
            signatureLength < 0
            || !Convert.TryFromBase64String(
                Encoding.ASCII.GetString(head.Slice(end + 1, signatureLength)),
                signature,
                out _
            )
        )
        {
            throw Damaged(key, "has no header with a signature");
        }

        var line = head[..end].ToArray();
        return trusted.Any(key => key.Verifies(line, signature))
            ? DocumentFormat.Parse<SegmentHeader>(line, SegmentHeader.FormatName, $"the segment {key}") with
            {
                OwnDigest = Digest.Of(line),
                DataOffset = end + signatureLength + 2,
            }
            : throw Damaged(key, "was changed, or was signed by a key that is not trusted");
    }

    public static IntegrityException Damaged(ObjectKey key, string why) =>
        new($"the segment {key} {why}", "restore a moment before it, or one after the next recovery point");
}
