using Amazon.S3;

namespace Dr.Infrastructure.S3;

/// <summary>A part that the store has.</summary>
internal sealed record SentPart(int Number, long Length, string ETag)
{
    /// <summary>Whether the ETag is an MD5, and not the one that was sent. With a customer's key, and on some servers, it is not a checksum.</summary>
    public static bool Contradicts(string etag, ServerSideEncryptionMethod? encryption, byte[] md5) =>
        (string.IsNullOrEmpty(encryption?.Value) || encryption == ServerSideEncryptionMethod.AES256)
        && etag.Trim('"') is { Length: 32 } text
        && text.All(char.IsAsciiHexDigit)
        && !text.Equals(Convert.ToHexString(md5), StringComparison.OrdinalIgnoreCase);
}
