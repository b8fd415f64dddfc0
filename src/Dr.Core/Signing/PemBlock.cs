using System.Security.Cryptography;

namespace Dr.Signing;

/// <summary>Finds a PEM block in a text. RFC 7468 allows text around it, and <c>openssl pkey -text</c> writes some.</summary>
internal static class PemBlock
{
    /// <summary>The decoded first block with this label; empty if there is none.</summary>
    public static byte[] Find(ReadOnlySpan<char> text, string label)
    {
        while (PemEncoding.TryFind(text, out var fields))
        {
            if (text[fields.Label].SequenceEqual(label))
            {
                return Convert.FromBase64String(text[fields.Base64Data].ToString());
            }

            text = text[fields.Location.End..];
        }

        return [];
    }
}
