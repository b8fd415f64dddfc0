using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Randomness;

namespace Dr.Sources.Keys.Recovery;

/// <summary>
/// Adapts bundles to new addresses. Certificates with an old address are reissued; units, manifests, kubeconfigs and other text files
/// get the new address. Files without an old address stay byte-identical. Pure.
/// </summary>
/// <param name="addresses">Old to new: IP addresses and DNS names. Empty: nothing changes.</param>
/// <param name="random">For serial numbers.</param>
public sealed class BundleMove(IReadOnlyDictionary<string, string> addresses, DateTimeOffset now, IRandomSource random)
{
    private readonly Regex? _names = addresses.Count == 0 ? null : WholeWords(addresses.Keys);

    /// <param name="files">The files of all bundles: a certificate's CA may be in a different one.</param>
    /// <returns>The same files in the same order, and what could not be done.</returns>
    public (IReadOnlyList<BundleFile> Files, IReadOnlyList<Finding> Findings) Apply(IReadOnlyList<BundleFile> files)
    {
        if (_names is null)
        {
            return (files, []);
        }

        var authorities = Authorities(files);
        try
        {
            var renewal = new CertificateRenewal(authorities, addresses, now, random);
            var findings = new List<Finding>();
            return ([.. files.Select(file => Moved(file, renewal, findings))], findings);
        }
        finally
        {
            authorities.ForEach(authority => authority.Dispose());
        }
    }

    private BundleFile Moved(BundleFile file, CertificateRenewal renewal, List<Finding> findings)
    {
        if (!KeyReading.IsText(file))
        {
            return file;
        }

        return KeyReading.Facts(file).Kind switch
        {
            // HAProxy needs a certificate and its key in one file.
            KeyKind.Certificate or KeyKind.PrivateKey => Renewed(file, renewal, findings),
            KeyKind.PublicKey => file,
            _ => Rewritten(file),
        };
    }

    // Only the first certificate in a file is the server's; the rest is its CA chain.
    private static BundleFile Renewed(BundleFile file, CertificateRenewal renewal, List<Finding> findings)
    {
        var chain = KeyReading.Certificates(file).ToList();
        try
        {
            if (chain.Count == 0 || !renewal.IsNeeded(chain[0]))
            {
                return file;
            }

            if (renewal.Renew(chain[0]) is { } pem)
            {
                return KeyReading.WithFirstCertificate(file, pem);
            }

            findings.Add(
                new Finding(
                    Severity.Warning,
                    Codes.Keys.NotRenewed,
                    file.Path,
                    $"{file.Path} is for an address that has changed, and its CA ({chain[0].Issuer}) has expired or is in no bundle with its private key",
                    "have that CA issue a certificate for the new address, and install it before the service starts"
                )
            );
            return file;
        }
        finally
        {
            chain.ForEach(certificate => certificate.Dispose());
        }
    }

    private BundleFile Rewritten(BundleFile file)
    {
        // Latin-1 maps each byte to one character, so comments in any encoding are preserved.
        var text = Encoding.Latin1.GetString(file.Content.Span);
        var moved = _names!.Replace(text, match => addresses[match.Value]);
        return moved == text ? file : file with { Content = Encoding.Latin1.GetBytes(moved) };
    }

    private static List<X509Certificate2> Authorities(IReadOnlyList<BundleFile> files)
    {
        var keys = files
            .Where(file => file.IsFile && KeyReading.Facts(file).Kind == KeyKind.PrivateKey)
            .Select(file => (Public: KeyReading.PublicKey(file), Pem: KeyReading.Text(file)))
            .Where(key => key.Public is not null)
            .DistinctBy(key => key.Public)
            .ToDictionary(key => key.Public!.Value, key => key.Pem);
        var authorities = new List<X509Certificate2>();
        foreach (var certificate in files.SelectMany(KeyReading.Certificates))
        {
            using (certificate)
            {
                var spki = Digest.Of(certificate.PublicKey.ExportSubjectPublicKeyInfo());
                if (
                    IsAuthority(certificate)
                    && keys.TryGetValue(spki, out var pem)
                    && WithKey(certificate, pem) is { } authority
                )
                {
                    authorities.Add(authority);
                }
            }
        }

        return authorities;
    }

    private static bool IsAuthority(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(basic => basic.CertificateAuthority);

    /// <summary>Null if the key cannot be loaded or does not match the certificate.</summary>
    private static X509Certificate2? WithKey(X509Certificate2 certificate, string pem)
    {
        try
        {
            if (certificate.GetRSAPublicKey() is { } isRsa)
            {
                isRsa.Dispose();
                using var rsa = RSA.Create();
                rsa.ImportFromPem(pem);
                return certificate.CopyWithPrivateKey(rsa);
            }

            using var ec = ECDsa.Create();
            ec.ImportFromPem(pem);
            return certificate.CopyWithPrivateKey(ec);
        }
        catch (Exception exception) when (exception is ArgumentException or CryptographicException)
        {
            // A passphrase-protected key may be in the same file as its certificate.
            return null;
        }
    }

    /// <summary>Matches whole names only: not 10.0.0.1 in 10.0.0.11, or node1 in node1.example.</summary>
    internal static Regex WholeWords(IEnumerable<string> names) =>
        new(
            $@"(?<![\w.-])(?:{string.Join('|', names.OrderByDescending(name => name.Length).Select(Regex.Escape))})(?![\w-]|\.[\w])",
            RegexOptions.CultureInvariant
        );
}
