using System.Buffers;
using System.Globalization;
using System.Text;

namespace Dr.Sources.Etcd.Browsing;

/// <summary>How keys, which may be any bytes, are named on the command line. Pure.</summary>
public static class KeyText
{
    /// <summary>The key as text. Control characters, backslashes and bytes that are not UTF-8 become <c>\xNN</c>.</summary>
    public static string Of(ReadOnlySpan<byte> key)
    {
        if (!key.ContainsAnyExceptInRange((byte)' ', (byte)'~') && !key.Contains((byte)'\\'))
        {
            return Encoding.ASCII.GetString(key);
        }

        var text = new StringBuilder();
        while (!key.IsEmpty)
        {
            var isValid = Rune.DecodeFromUtf8(key, out var letter, out var length) == OperationStatus.Done;
            if (isValid && !Rune.IsControl(letter) && letter.Value != '\\')
            {
                text.Append(letter.ToString());
                key = key[length..];
            }
            else
            {
                text.Append(CultureInfo.InvariantCulture, $"\\x{key[0]:x2}");
                key = key[1..];
            }
        }

        return text.ToString();
    }

    /// <summary>The inverse of <see cref="Of"/>.</summary>
    public static byte[] ToBytes(string text) =>
        [
            .. text.Split("\\x")
                .SelectMany(
                    (part, index) =>
                        index == 0
                            ? Encoding.UTF8.GetBytes(part)
                            : [.. Convert.FromHexString(part[..2]), .. Encoding.UTF8.GetBytes(part[2..])]
                ),
        ];

    /// <summary>
    /// Whether a key holds a Kubernetes Secret under any <c>--etcd-prefix</c>, or the certificate authorities of k3s and RKE2. An object
    /// in a namespace that is named <c>secrets</c> counts too.
    /// </summary>
    public static bool IsSecret(string key, ReadOnlySpan<byte> value) =>
        key.Contains("/secrets/", StringComparison.Ordinal)
        || key.StartsWith("/bootstrap/", StringComparison.Ordinal)
        || value.IndexOf("PRIVATE KEY-----"u8) >= 0;
}
