using System.Security.Cryptography;
using Dr.Signing;

namespace Dr.Segments;

/// <summary>
/// Identifies a change in a <see cref="LogPosition.Mark"/>. Headers are not encrypted, so the fingerprint is keyed: a plain hash would
/// let a reader of the store test guesses of a value.
/// </summary>
public sealed class ChangeFingerprints(SigningKey signingKey)
{
    private const int Size = 8;

    private readonly byte[] _secret = signingKey.DeriveSecret("change fingerprints");
    private readonly string _keyId = Convert.ToHexStringLower(
        signingKey.DeriveSecret("change fingerprint key id"),
        0,
        4
    );

    public string Of(ReadOnlySpan<byte> change) =>
        $"{_keyId}-{Convert.ToHexStringLower(HMACSHA256.HashData(_secret, change), 0, Size)}";

    /// <summary>False if the fingerprint was made with another signing key.</summary>
    public bool CanCompare(string fingerprint) => fingerprint.StartsWith(_keyId, StringComparison.Ordinal);
}
