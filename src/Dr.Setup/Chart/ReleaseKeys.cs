using System.Security.Cryptography.X509Certificates;
using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.NodeAccess;
using Dr.Pipelines.Age;
using Dr.Setup.Discovery;
using Dr.Setup.Keys;
using Dr.Signing;

namespace Dr.Setup.Chart;

/// <summary>Creates the keys of a release inside its cluster. A key that exists is never replaced.</summary>
internal sealed class ReleaseKeys(ApiClient api, HelmRelease release, ProgramEnvironment environment)
{
    public const string Prover = "prover.age";

    /// <summary>Starts the name of the public key of an installation that this one continues.</summary>
    public const string Earlier = "earlier-";

    private static readonly TimeSpan s_renewal = TimeSpan.FromDays(365);

    /// <summary>The entries for the certificate of etcd, unless those of the Secret still serve.</summary>
    public static Dictionary<string, string> RenewEtcd(SecretFiles files, ClientCredentials? issued, DateTimeOffset now)
    {
        var authority = Path.GetFileName(ConfigurationText.EtcdAuthority);
        var certificate = Path.GetFileName(ConfigurationText.EtcdCertificate);
        var serves =
            files.TextOf(authority) == issued?.Authority
            && files.TextOf(certificate) is { } pem
            && EndOf(pem) > now + s_renewal;
        return issued is null || serves
            ? []
            : new()
            {
                [authority] = issued.Authority,
                [certificate] = issued.Certificate,
                [Path.GetFileName(ConfigurationText.EtcdKey)] = issued.Key,
            };
    }

    public async Task CreateForNodesAsync(CancellationToken cancellationToken)
    {
        var folder = Directory.CreateTempSubdirectory("dr-keys").FullName;
        try
        {
            foreach (var name in (string[])[NodeKeys.Client, NodeKeys.Host])
            {
                await new LocalHost("this pod", environment.Clock).RequireAsync(
                    "create an SSH key",
                    new HostCommand([
                        "ssh-keygen",
                        "-q",
                        "-t",
                        "ed25519",
                        "-N",
                        "",
                        "-C",
                        "dr",
                        "-f",
                        Path.Combine(folder, name),
                    ]),
                    cancellationToken
                );
            }

            var texts = Directory.GetFiles(folder).ToDictionary(file => Path.GetFileName(file), File.ReadAllText);
            await SecretFiles.AddMissingAsync(api, NodeKeys.SecretOf(release.DaemonSet), texts, cancellationToken);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    public async Task<bool> HasSigningKeyAsync(CancellationToken cancellationToken) =>
        (await SecretFiles.FindAsync(api, release.Secret, cancellationToken))?.TextOf(NewKeyFiles.SigningKeyName)
            is not null;

    /// <returns>All entries of the release's Secret.</returns>
    public async Task<SecretFiles> CreateForServiceAsync(CancellationToken cancellationToken)
    {
        using var signing = SigningKey.New(environment.Random);
        using var prover = Identity.New(environment.Random);
        var token = new byte[32];
        environment.Random.Fill(token);
        var texts = new Dictionary<string, string>
        {
            [NewKeyFiles.SigningKeyName] = signing.ToSecretPem(),
            [NewKeyFiles.PublicKeyName] = signing.Public.ToPem(),
            [Prover] = NewKeyFiles.TextOf(prover, environment.Clock),
            ["page.token"] = Convert.ToHexStringLower(token),
        };
        return await SecretFiles.AddMissingAsync(api, release.Secret, texts, cancellationToken);
    }

    private static DateTimeOffset EndOf(string pem)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return new DateTimeOffset(certificate.NotAfter);
    }
}
