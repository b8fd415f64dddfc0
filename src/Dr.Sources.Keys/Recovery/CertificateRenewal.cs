using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dr.Randomness;

namespace Dr.Sources.Keys.Recovery;

/// <summary>
/// Reissues a certificate for new addresses with the same subject, key, usages and CA. Only the SANs and the validity period change,
/// so only the certificate file has to be written.
/// </summary>
/// <param name="authorities">Certificates with their private keys. Not disposed here.</param>
/// <param name="addresses">Old to new: IP addresses and DNS names.</param>
/// <param name="random">For serial numbers.</param>
public sealed class CertificateRenewal(
    IReadOnlyList<X509Certificate2> authorities,
    IReadOnlyDictionary<string, string> addresses,
    DateTimeOffset now,
    IRandomSource random
)
{
    private const string AlternativeNames = "2.5.29.17";
    private const int SerialSize = 16;

    // A laptop with the wrong time zone can be up to 14 hours ahead, and a resume does not reissue certificates.
    private static readonly TimeSpan s_clockSkew = TimeSpan.FromDays(1);
    private static readonly Asn1Tag s_dnsName = new(TagClass.ContextSpecific, 2);
    private static readonly Dictionary<string, HashAlgorithmName> s_hashes = new()
    {
        ["1.2.840.113549.1.1.5"] = HashAlgorithmName.SHA1,
        ["1.2.840.113549.1.1.11"] = HashAlgorithmName.SHA256,
        ["1.2.840.113549.1.1.12"] = HashAlgorithmName.SHA384,
        ["1.2.840.113549.1.1.13"] = HashAlgorithmName.SHA512,
        ["1.2.840.10045.4.1"] = HashAlgorithmName.SHA1,
        ["1.2.840.10045.4.3.2"] = HashAlgorithmName.SHA256,
        ["1.2.840.10045.4.3.3"] = HashAlgorithmName.SHA384,
        ["1.2.840.10045.4.3.4"] = HashAlgorithmName.SHA512,
    };
    private static readonly Asn1Tag s_address = new(TagClass.ContextSpecific, 7);

    /// <summary>Whether a certificate has an old address but not the new one. Many clusters share one certificate among all members.</summary>
    public bool IsNeeded(X509Certificate2 certificate)
    {
        var names = certificate
            .Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(all =>
                all.EnumerateDnsNames().Concat(all.EnumerateIPAddresses().Select(address => $"{address}"))
            )
            .ToHashSet();
        return names.Any(name => addresses.TryGetValue(name, out var now) && !names.Contains(now));
    }

    /// <returns>The new certificate as PEM, or null if its CA's private key is unavailable.</returns>
    public string? Renew(X509Certificate2 certificate)
    {
        // Prefer the latest expiry: a CA that was renewed with the same key is in the bundles twice.
        var issuers = authorities.Where(authority =>
            HasIssued(authority, certificate) && new DateTimeOffset(authority.NotAfter) > now
        );
        if (issuers.MaxBy(authority => authority.NotAfter) is not { } authority)
        {
            return null;
        }

        var request = new CertificateRequest(certificate.SubjectName, certificate.PublicKey, HashAlgorithmName.SHA256);
        foreach (var extension in certificate.Extensions)
        {
            request.CertificateExtensions.Add(
                extension.Oid?.Value == AlternativeNames
                    ? new X509Extension(AlternativeNames, Moved(extension.RawData), extension.Critical)
                    : extension
            );
        }

        var serial = new byte[SerialSize];
        random.Fill(serial);
        // why: a serial number is a positive integer of at most 20 bytes (RFC 5280, 4.1.2.2)
        serial[0] &= 0x7F;
        var begins = now - s_clockSkew;
        var ends = now + (certificate.NotAfter - certificate.NotBefore);
        var first = new DateTimeOffset(authority.NotBefore);
        var last = new DateTimeOffset(authority.NotAfter);
        using var renewed = request.Create(
            authority.SubjectName,
            Generator(authority),
            begins > first ? begins : first,
            ends < last ? ends : last,
            serial
        );
        return renewed.ExportCertificatePem();
    }

    private static bool HasIssued(X509Certificate2 authority, X509Certificate2 certificate) =>
        authority.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData)
        && !authority.RawDataMemory.Span.SequenceEqual(certificate.RawDataMemory.Span)
        && HasSigned(authority, certificate);

    // An old CA, or a copy of another CA, may have the same name.
    private static bool HasSigned(X509Certificate2 authority, X509Certificate2 certificate)
    {
        var parts = new AsnReader(certificate.RawDataMemory, AsnEncodingRules.DER).ReadSequence();
        var signed = parts.ReadEncodedValue().Span;
        var algorithm = parts.ReadSequence().ReadObjectIdentifier();
        var signature = parts.ReadBitString(out _);
        if (!s_hashes.TryGetValue(algorithm, out var hash))
        {
            // RSA-PSS and future algorithms: match by name only.
            return true;
        }

        using var ec = authority.GetECDsaPublicKey();
        using var rsa = authority.GetRSAPublicKey();
        return ec?.VerifyData(signed, signature, hash, DSASignatureFormat.Rfc3279DerSequence)
            ?? rsa?.VerifyData(signed, signature, hash, RSASignaturePadding.Pkcs1) == true;
    }

    private static X509SignatureGenerator Generator(X509Certificate2 authority) =>
        authority.GetECDsaPrivateKey() is { } ec
            ? X509SignatureGenerator.CreateForECDsa(ec)
            : X509SignatureGenerator.CreateForRSA(authority.GetRSAPrivateKey()!, RSASignaturePadding.Pkcs1);

    private byte[] Moved(byte[] names)
    {
        var old = new AsnReader(names, AsnEncodingRules.DER).ReadSequence();
        var moved = new AsnWriter(AsnEncodingRules.DER);
        using (moved.PushSequence())
        {
            while (old.HasData)
            {
                Move(old, moved);
            }
        }

        return moved.Encode();
    }

    // An IP address may become a DNS name, and the two have different SAN types.
    private void Move(AsnReader old, AsnWriter moved)
    {
        var entry = old.ReadEncodedValue();
        if (Name(entry) is not { } name || !addresses.TryGetValue(name, out var now))
        {
            moved.WriteEncodedValue(entry.Span);
        }
        else if (IPAddress.TryParse(now, out var address))
        {
            moved.WriteOctetString(address.GetAddressBytes(), s_address);
        }
        else
        {
            moved.WriteCharacterString(UniversalTagNumber.IA5String, now, s_dnsName);
        }
    }

    /// <summary>Null if the entry is neither a DNS name nor an IP address.</summary>
    private static string? Name(ReadOnlyMemory<byte> entry)
    {
        var reader = new AsnReader(entry, AsnEncodingRules.DER);
        var tag = reader.PeekTag();
        return tag.HasSameClassAndValue(s_dnsName) ? reader.ReadCharacterString(UniversalTagNumber.IA5String, s_dnsName)
            : tag.HasSameClassAndValue(s_address) ? $"{new IPAddress(reader.ReadOctetString(s_address))}"
            : null;
    }
}
