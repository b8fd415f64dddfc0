using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;

namespace Dr.Infrastructure.KeyMaterial;

/// <summary>Detects the kind of a key file and extracts its public facts. Pure.</summary>
public static partial class KeyReading
{
    private const string Certificate = "CERTIFICATE";

    public static KeyFileFacts Facts(BundleFile file)
    {
        var text = Text(file);
        var certificates = Certificates(text).ToList();
        try
        {
            var kind = Kind(file.Path, text);
            return new KeyFileFacts(file.Path, kind, file.Content.Length)
            {
                PublicKey = PublicKey(text),
                Certificates = [.. certificates.Select(Facts)],
                KeyNames = kind == KeyKind.EncryptionConfiguration ? KeyNames(text) : null,
            };
        }
        finally
        {
            certificates.ForEach(certificate => certificate.Dispose());
        }
    }

    /// <summary>The certificates of a file, those inside of a kubeconfig included. What does not parse is left out.</summary>
    public static IEnumerable<X509Certificate2> Certificates(BundleFile file) => Certificates(Text(file));

    /// <summary>SHA-256 of the public key of a private key or of the first certificate; null if there is no readable one.</summary>
    public static Digest? PublicKey(BundleFile file) => PublicKey(Text(file));

    /// <summary>The file with its first certificate, if any, replaced. All other bytes are unchanged.</summary>
    public static BundleFile WithFirstCertificate(BundleFile file, string pem)
    {
        // Latin-1 maps each byte to one character, so comments in any encoding are preserved.
        var text = Encoding.Latin1.GetString(file.Content.Span);
        if (Blocks(text).Find(block => block.Label == Certificate) is not { Label: not null, Place: var place })
        {
            return file;
        }

        // In YAML, every line needs the indent of the first.
        var before = text[..place.Start];
        var after = text[place.End..];
        var line = before[(before.LastIndexOf('\n') + 1)..];
        var indent = line[..^line.TrimStart().Length];
        var lines = pem.Replace("\n", $"\n{indent}", StringComparison.Ordinal);
        return file with { Content = Encoding.Latin1.GetBytes(before + lines + after) };
    }

    /// <summary>Whether it can be edited. Changing the length of an entry would corrupt an archive.</summary>
    public static bool IsText(BundleFile file) => file.IsFile && !file.Content.Span.Contains((byte)0);

    public static string Text(BundleFile file) => Encoding.UTF8.GetString(file.Content.Span);

    private static CertificateFacts Facts(X509Certificate2 certificate) =>
        new(
            certificate.Subject,
            Digest.Of(certificate.RawDataMemory.Span),
            new DateTimeOffset(certificate.NotAfter.ToUniversalTime())
        )
        {
            Issuer = certificate.Issuer,
        };

    private static KeyKind Kind(string path, string text) =>
        true switch
        {
            _ when KubeconfigKind().IsMatch(text) => KeyKind.Kubeconfig,
            _ when EncryptionKind().IsMatch(text) => KeyKind.EncryptionConfiguration,
            _ when Labels(text).Any(IsPrivate) => KeyKind.PrivateKey,
            _ when Labels(text).Contains(Certificate) => KeyKind.Certificate,
            _ when Labels(text).Any(label => label.EndsWith("PUBLIC KEY", StringComparison.Ordinal)) =>
                KeyKind.PublicKey,
            _ when UnitSuffix().IsMatch(path) => KeyKind.Unit,
            _ when PodKind().IsMatch(text) => KeyKind.StaticManifest,
            _ => KeyKind.Other,
        };

    private static IReadOnlyList<string> KeyNames(string text) =>
        [.. KeyName().Matches(text).Select(match => match.Groups[1].Value).Distinct()];

    private static IEnumerable<X509Certificate2> Certificates(string text)
    {
        var pems = new[] { text }.Concat(EmbeddedData().Matches(text).Select(match => Decoded(match.Groups[1].Value)));
        return pems.SelectMany(pem => Blocks(pem).Where(block => block.Label == Certificate))
            .Select(block => Load(block.Bytes))
            .OfType<X509Certificate2>();
    }

    private static Digest? PublicKey(string text)
    {
        foreach (var (label, bytes, _) in Blocks(text))
        {
            if (Spki(label, bytes) is { } spki)
            {
                return Digest.Of(spki);
            }
        }

        return null;
    }

    private static byte[]? Spki(string label, byte[] bytes)
    {
        try
        {
            if (label == Certificate)
            {
                using var certificate = X509CertificateLoader.LoadCertificate(bytes);
                return certificate.PublicKey.ExportSubjectPublicKeyInfo();
            }

            using AsymmetricAlgorithm? key = label switch
            {
                "RSA PRIVATE KEY" => Rsa(rsa => rsa.ImportRSAPrivateKey(bytes, out _)),
                "EC PRIVATE KEY" => Ec(ec => ec.ImportECPrivateKey(bytes, out _)),
                "PRIVATE KEY" => Pkcs8(bytes),
                _ => null,
            };
            return label == "PUBLIC KEY" ? bytes : key?.ExportSubjectPublicKeyInfo();
        }
        catch (CryptographicException)
        {
            // A key of an unknown type is kept like any other file, without a fingerprint.
            return null;
        }
    }

    private static AsymmetricAlgorithm Pkcs8(byte[] bytes)
    {
        try
        {
            return Rsa(rsa => rsa.ImportPkcs8PrivateKey(bytes, out _));
        }
        catch (CryptographicException)
        {
            return Ec(ec => ec.ImportPkcs8PrivateKey(bytes, out _));
        }
    }

    private static RSA Rsa(Action<RSA> import) => Imported(RSA.Create(), import);

    private static ECDsa Ec(Action<ECDsa> import) => Imported(ECDsa.Create(), import);

    private static T Imported<T>(T key, Action<T> import)
        where T : AsymmetricAlgorithm
    {
        try
        {
            import(key);
            return key;
        }
        catch
        {
            key.Dispose();
            throw;
        }
    }

    private static X509Certificate2? Load(byte[] bytes)
    {
        try
        {
            return X509CertificateLoader.LoadCertificate(bytes);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static IEnumerable<string> Labels(string text) => Blocks(text).Select(block => block.Label);

    private static bool IsPrivate(string label) => label.EndsWith("PRIVATE KEY", StringComparison.Ordinal);

    private static List<(string Label, byte[] Bytes, Range Place)> Blocks(string text)
    {
        var blocks = new List<(string, byte[], Range)>();
        var begin = 0;
        while (PemEncoding.TryFind(text.AsSpan(begin), out var fields))
        {
            var rest = text.AsSpan(begin);
            var bytes = new byte[fields.DecodedDataLength];
            var (start, length) = fields.Location.GetOffsetAndLength(rest.Length);
            if (Convert.TryFromBase64Chars(rest[fields.Base64Data], bytes, out var count) && count == bytes.Length)
            {
                blocks.Add((rest[fields.Label].ToString(), bytes, (begin + start)..(begin + start + length)));
            }

            begin += start + length;
        }

        return blocks;
    }

    private static string Decoded(string base64)
    {
        var bytes = new byte[base64.Length];
        return Convert.TryFromBase64String(base64, bytes, out var count)
            ? Encoding.UTF8.GetString(bytes, 0, count)
            : "";
    }

    [GeneratedRegex(@"^\s*kind:\s*[""']?Config[""']?\s*$", RegexOptions.Multiline)]
    private static partial Regex KubeconfigKind();

    // Not anchored to the end of the line, because k3s writes the file as one line of JSON.
    [GeneratedRegex(@"(^|[{,])\s*[""']?kind[""']?\s*:\s*[""']?EncryptionConfig(uration)?\b", RegexOptions.Multiline)]
    private static partial Regex EncryptionKind();

    // Must not match past the end of the line, because the next line may be the key itself.
    [GeneratedRegex(@"\bname[""']?[ \t]*:[ \t]*[""']?([^\s""',}]+)")]
    private static partial Regex KeyName();

    [GeneratedRegex(@"^\s*kind:\s*[""']?Pod[""']?\s*$", RegexOptions.Multiline)]
    private static partial Regex PodKind();

    [GeneratedRegex(@"\.(service|socket|mount|timer|target|path|slice|conf\.d/[^/]+)$|/[^/]+\.service\.d/[^/]+$")]
    private static partial Regex UnitSuffix();

    [GeneratedRegex(@"(?:certificate-authority|client-certificate)-data:\s*[""']?([A-Za-z0-9+/=]+)")]
    private static partial Regex EmbeddedData();
}
