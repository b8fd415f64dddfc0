using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Measurements;
using Dr.Modules.Topology;

namespace Dr.Sources.Machines.Preflight;

/// <summary>Reads the certificates that a member will use. Only checks that their keys exist.</summary>
internal sealed class CertificateProbe(IHost host)
{
    /// <summary>The certificates of both of a member's ports; none if it uses plain HTTP.</summary>
    public async Task<IReadOnlyList<CertificateFacts>> InspectAsync(
        EtcdInventory etcd,
        EtcdMemberEntry member,
        CancellationToken cancellationToken
    )
    {
        var seen = new List<CertificateFacts>();
        foreach (
            var (files, names) in Uses(etcd, member)
                .GroupBy(use => use.Files)
                .Select(uses => (uses.Key, uses.Select(use => use.Name).Distinct().ToList()))
        )
        {
            var shown = await ReadAsync(files.Certificate, names, cancellationToken);
            var forPeers = etcd.PeerTlsOf(member);
            var isRefused = files == forPeers && shown.MissingNames.Contains(member.PeerUrl.IdnHost);
            seen.Add(shown with { IsRefusedByPeers = isRefused });
            seen.Add(await ReadAsync(files.Ca, [], cancellationToken));
            var key = await host.RunAsync(HostCommand.Shell("""[ -s "$1" ]""", files.Key), cancellationToken);
            if (!key.Succeeded)
            {
                seen.Add(new CertificateFacts(files.Key, "there is no such key"));
            }
        }

        return [.. seen.DistinctBy(certificate => certificate.Path)];
    }

    private static IEnumerable<(TlsFiles Files, string Name)> Uses(EtcdInventory etcd, EtcdMemberEntry member)
    {
        if (etcd.TlsOf(member) is { } client)
        {
            yield return (client, member.ClientUrl.IdnHost);
        }

        if (etcd.PeerTlsOf(member) is { } peer)
        {
            yield return (peer, member.PeerUrl.IdnHost);
        }
    }

    private async Task<CertificateFacts> ReadAsync(
        string path,
        IReadOnlyList<string> names,
        CancellationToken cancellationToken
    )
    {
        var result = await host.RunAsync(HostCommand.Shell("""cat -- "$1" """, path), cancellationToken);
        if (!result.Succeeded)
        {
            return new CertificateFacts(path, result.LastLine);
        }

        try
        {
            using var certificate = X509Certificate2.CreateFromPem(result.Output);
            return new CertificateFacts(path)
            {
                ValidFrom = new DateTimeOffset(certificate.NotBefore.ToUniversalTime()),
                ValidUntil = new DateTimeOffset(certificate.NotAfter.ToUniversalTime()),
                MissingNames = [.. names.Where(name => !certificate.MatchesHostname(name))],
            };
        }
        catch (CryptographicException exception)
        {
            return new CertificateFacts(path, $"not a PEM certificate: {exception.Message}");
        }
    }
}
