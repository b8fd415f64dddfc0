using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;

namespace Dr.Sources.Keys.Capture;

/// <summary>Reports cluster CAs whose private key is not kept anywhere: a restored machine with a new address gets no certificate. Pure.</summary>
public static class UnprotectedAuthorities
{
    /// <param name="facts">All bundles: a CA's key and certificate may be in different ones.</param>
    public static IEnumerable<Finding> Evaluate(KeyFacts facts)
    {
        var files = facts.Bundles.SelectMany(bundle => bundle.Files).ToList();
        var keys = files
            .Where(file => file is { Kind: KeyKind.PrivateKey, PublicKey: not null })
            .Select(file => file.PublicKey)
            .ToHashSet();
        var certificates = files.FindAll(file => file.Certificates.Count > 0);
        // Only certificates whose key is captured: others may be intermediates of a public CA.
        var issuers = certificates
            .Where(file => keys.Contains(file.PublicKey))
            .Select(file => file.Certificates[0].Issuer)
            .ToHashSet();
        return from file in certificates
            // Only the first certificate: a kubelet appends its own self-generated CA to its certificate.
            let first = file.Certificates[0]
            where file.Kind == KeyKind.Certificate && first.Subject == first.Issuer && issuers.Contains(first.Subject)
            group file by first.Subject into copies
            where !copies.Any(copy => keys.Contains(copy.PublicKey)) && !facts.IsKeptElsewhere(copies.Key)
            select new Finding(
                Severity.Warning,
                Codes.Keys.AuthorityUnkept,
                copies.First().Path,
                $"the private key of the CA {copies.Key} is in no bundle, or has a passphrase: without it, a restored cluster cannot get certificates for new addresses",
                $"add the key file to a bundle (it is often on an etcd host); if it is kept elsewhere, declare it under clusters[].keys.escrow in dr.yaml, with `{copies.Key}` in `what`"
            );
    }
}
