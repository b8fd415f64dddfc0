using System.Globalization;
using Dr.Findings;

namespace Dr.Infrastructure.KeyMaterial;

/// <summary>Finds problems in captured key material: missing, expired, mismatched, or not proven for too long. Pure.</summary>
/// <param name="now">The moment of the capture.</param>
/// <param name="expiry">How long before its expiry a certificate is reported.</param>
public sealed class KeyRules(DateTimeOffset now, TimeSpan expiry)
{
    /// <param name="previous">The facts of the previous point, if there is one.</param>
    public IReadOnlyList<Finding> Evaluate(KeyFacts facts, KeyFacts? previous) =>
        [
            .. facts.Bundles.SelectMany(Missing),
            .. facts.Bundles.SelectMany(bundle => bundle.Files.SelectMany(file => Expired(bundle, file))),
            .. facts.Bundles.SelectMany(Mismatched),
            .. previous is null ? [] : facts.Bundles.SelectMany(bundle => Changed(bundle, previous)),
            .. facts.Escrow.SelectMany(Unproven),
        ];

    private static IEnumerable<Finding> Missing(BundleFacts bundle) =>
        bundle.Missing.Select(path => new Finding(
            Severity.Warning,
            Codes.Keys.Missing,
            $"{bundle.Name}: {path}",
            $"{path} on {bundle.Host} does not exist or is not visible to the account, so it is missing from the bundle {bundle.Name}",
            "restore it, or give the account access, for example with ssh.sudo: true; remove the path from dr.yaml only if it is no longer needed"
        ));

    private IEnumerable<Finding> Expired(BundleFacts bundle, KeyFileFacts file) =>
        file
            .Certificates.Where(certificate => certificate.NotAfter - now < expiry)
            .Select(certificate => new Finding(
                Severity.Warning,
                certificate.NotAfter < now ? Codes.Keys.Expired : Codes.Keys.Expiring,
                $"{bundle.Name}: {file.Path}",
                certificate.NotAfter < now
                    ? $"the certificate of {certificate.Subject} on {bundle.Host} has been invalid since {certificate.NotAfter:u}"
                    : string.Create(
                        CultureInfo.InvariantCulture,
                        $"the certificate of {certificate.Subject} on {bundle.Host} expires in {(certificate.NotAfter - now).TotalDays:0} days, {certificate.NotAfter:u}"
                    ),
                "renew it on that host; the next backup captures the new one"
            ));

    /// <summary>A certificate and a key of one name (<c>server.crt</c>, <c>server.key</c>; <c>server.pem</c>, <c>server-key.pem</c>) must be one pair.</summary>
    private static IEnumerable<Finding> Mismatched(BundleFacts bundle)
    {
        var keys = bundle
            .Files.Where(file => file is { Kind: KeyKind.PrivateKey, PublicKey: not null })
            .GroupBy(file => Stem(file.Path))
            .ToDictionary(group => group.Key, group => group.First());
        return bundle
            .Files.Where(file => file is { Kind: KeyKind.Certificate, PublicKey: not null })
            .Where(file => keys.TryGetValue(Stem(file.Path), out var key) && key.PublicKey != file.PublicKey)
            .Select(file => new Finding(
                Severity.Warning,
                Codes.Keys.NotAPair,
                $"{bundle.Name}: {file.Path}",
                $"{file.Path} and {keys[Stem(file.Path)].Path} on {bundle.Host} do not match: a server cannot start with them",
                "check which of the two is left over from an earlier renewal"
            ));
    }

    private static IEnumerable<Finding> Changed(BundleFacts bundle, KeyFacts previous) =>
        previous
            .Bundles.Where(before => before.Name == bundle.Name)
            .SelectMany(before => before.Files)
            .Join(
                bundle.Files,
                before => before.Path,
                file => file.Path,
                (before, file) => (Before: before, File: file)
            )
            .Where(pair => pair.Before.PublicKey != pair.File.PublicKey)
            .Select(pair => new Finding(
                Severity.Notice,
                Codes.Keys.Changed,
                $"{bundle.Name}: {pair.File.Path}",
                $"{pair.File.Path} on {bundle.Host} has a different key than in the previous point",
                "nothing to do if it was renewed; older points hold the older one"
            ));

    private IEnumerable<Finding> Unproven(EscrowFacts escrow)
    {
        var today = DateOnly.FromDateTime(now.UtcDateTime);
        var why = escrow.Proven switch
        {
            null => "was never proven",
            // Allow one day for time zones. A later date is a typo, and could suppress this warning for years.
            { } day when day > today.AddDays(1) => $"is recorded as proven on {day:yyyy-MM-dd}, which is in the future",
            { } day when day.AddDays(escrow.EveryDays) < today =>
                $"was last proven on {day:yyyy-MM-dd}; the declared interval is {escrow.EveryDays} days",
            _ => null,
        };
        return why is null
            ? []
            :
            [
                new Finding(
                    Severity.Warning,
                    Codes.Keys.EscrowUnproven,
                    escrow.What,
                    $"{escrow.What} is kept elsewhere and {why}",
                    "fetch it, use it once, and record the date under keys.escrow in dr.yaml"
                ),
            ];
    }

    private static string Stem(string path)
    {
        var stem = Path.ChangeExtension(path, null);
        return stem.EndsWith("-key", StringComparison.Ordinal) ? stem[..^4] : stem;
    }
}
