using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Dr.Randomness;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Macs;
using Org.BouncyCastle.Crypto.Modes;
using Org.BouncyCastle.Crypto.Parameters;

namespace Dr.Sources.Volumes.Restic;

/// <summary>restic's encryption: a nonce, the text under AES-256-CTR, and its Poly1305-AES tag. Safe for concurrent use.</summary>
/// <param name="masterKey">As <c>restic cat masterkey</c> prints it.</param>
internal sealed class ResticCipher(JsonNode masterKey, IRandomSource random)
{
    public const int Overhead = NonceSize + TagSize;

    private const int NonceSize = 16;
    private const int TagSize = 16;

    private readonly byte[] _key = Convert.FromBase64String($"{masterKey["encrypt"]}");

    private readonly byte[] _macKey =
    [
        .. Convert.FromBase64String($"{masterKey["mac"]!["r"]}"),
        .. Convert.FromBase64String($"{masterKey["mac"]!["k"]}"),
    ];

    public JsonNode MasterKey { get; } = masterKey;

    public byte[] Seal(byte[] plain)
    {
        var nonce = new byte[NonceSize];
        random.Fill(nonce);
        var text = Transform(nonce, plain);
        return [.. nonce, .. text, .. TagOf(nonce, text)];
    }

    /// <returns>Null if it is damaged.</returns>
    public byte[]? Open(byte[] stored)
    {
        if (stored.Length <= NonceSize + TagSize)
        {
            return null;
        }

        var nonce = stored[..NonceSize];
        var text = stored[NonceSize..^TagSize];
        return CryptographicOperations.FixedTimeEquals(TagOf(nonce, text), stored.AsSpan(^TagSize))
            ? Transform(nonce, text)
            : null;
    }

    private byte[] Transform(byte[] nonce, byte[] text)
    {
        var cipher = new BufferedBlockCipher(new SicBlockCipher(AesUtilities.CreateEngine()));
        cipher.Init(forEncryption: true, new ParametersWithIV(new KeyParameter(_key), nonce));
        return cipher.DoFinal(text);
    }

    private byte[] TagOf(byte[] nonce, byte[] text)
    {
        var mac = new Poly1305(AesUtilities.CreateEngine());
        var tag = new byte[TagSize];
        mac.Init(new ParametersWithIV(new KeyParameter(_macKey), nonce));
        mac.BlockUpdate(text);
        mac.DoFinal(tag);
        return tag;
    }
}
