using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dr.Errors;
using Dr.Randomness;

namespace Dr.Infrastructure.KeyMaterial;

/// <summary>Issues client certificates with a certificate authority of the cluster.</summary>
public sealed class ClientCertificates(TimeProvider clock, IRandomSource random)
{
    private static readonly Oid s_clientAuthentication = new("1.3.6.1.5.5.7.3.2");

    private static readonly Oid s_serverAuthentication = new("1.3.6.1.5.5.7.3.1");

    // why: the clock of the server may be behind
    private static readonly TimeSpan s_backdated = TimeSpan.FromHours(1);

    /// <summary>DNS names and addresses. With any, the certificate is valid for a server too, as the peers of etcd need.</summary>
    public IReadOnlyList<string> ServerNames { get; init; } = [];

    /// <param name="subject">For example <c>O=system:masters, CN=dr</c>.</param>
    /// <param name="lifetime">Shortened to the lifetime of the authority.</param>
    /// <exception cref="KeyException">The two files are not a usable certificate authority.</exception>
    public ClientCredentials Issue(BundleFile authority, BundleFile authorityKey, string subject, TimeSpan lifetime)
    {
        try
        {
            var trusted = KeyReading.Text(authority);
            using var issuer = X509Certificate2.CreateFromPem(trusted, KeyReading.Text(authorityKey));
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            using var certificate = Sign(
                issuer,
                new CertificateRequest(subject, key, HashAlgorithmName.SHA256),
                lifetime
            );
            return new ClientCredentials(
                trusted,
                certificate.ExportCertificatePem() + "\n",
                key.ExportPkcs8PrivateKeyPem() + "\n"
            );
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            throw new KeyException(
                $"cannot issue a certificate with {authority.Path} and {authorityKey.Path}: {exception.Message}",
                "check that the two files are a pair, and that the certificate has not expired"
            );
        }
    }

    private X509Extension AlternativeNames()
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var name in ServerNames)
        {
            if (IPAddress.TryParse(name, out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(name);
            }
        }

        return names.Build();
    }

    private X509Certificate2 Sign(X509Certificate2 issuer, CertificateRequest request, TimeSpan lifetime)
    {
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        OidCollection usages = [s_clientAuthentication];
        if (ServerNames.Count > 0)
        {
            usages.Add(s_serverAuthentication);
            request.CertificateExtensions.Add(AlternativeNames());
        }

        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(usages, false));
        var serial = new byte[16];
        random.Fill(serial);
        using var rsa = issuer.GetRSAPrivateKey();
        using var ecdsa = issuer.GetECDsaPrivateKey();
        var signer = rsa is null
            ? X509SignatureGenerator.CreateForECDsa(ecdsa!)
            : X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1);
        var now = clock.GetUtcNow();
        var end = new DateTimeOffset(issuer.NotAfter.ToUniversalTime());
        return request.Create(
            issuer.SubjectName,
            signer,
            now - s_backdated,
            now + lifetime < end ? now + lifetime : end,
            serial
        );
    }
}
