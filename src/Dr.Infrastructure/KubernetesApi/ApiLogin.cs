using System.Security.Cryptography.X509Certificates;
using Dr.Infrastructure.KeyMaterial;
using k8s.Authentication;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>The server, the authorities to trust, and the client credentials. Owned by the transport that uses it.</summary>
public sealed record ApiLogin(Uri Server) : IDisposable
{
    /// <summary>The trusted authorities; null for the system's trust store.</summary>
    public X509Certificate2Collection? Authorities { get; init; }

    /// <summary>Whether the kubeconfig disables verification of the server's certificate.</summary>
    public bool TrustsAnybody { get; init; }

    /// <summary>The name that the certificate must carry; null: the host of the URL.</summary>
    public string? ServerName { get; init; }

    /// <summary>Null: what the environment says (HTTPS_PROXY, NO_PROXY).</summary>
    public Uri? Proxy { get; init; }

    /// <summary>The client certificate with its key; intermediates are in <see cref="CertificateChain"/>.</summary>
    public X509Certificate2? Certificate { get; init; }

    public X509Certificate2Collection CertificateChain { get; init; } = [];

    /// <summary>Provides the Authorization header; null: requests have none.</summary>
    public ITokenProvider? Credential { get; init; }

    /// <exception cref="ClusterException">The configuration cannot be used.</exception>
    /// <exception cref="Dr.Errors.KeyException">Other users can read a file that holds a secret.</exception>
    public static Task<ApiLogin> ReadAsync(
        ClusterConnectionOptions options,
        TimeProvider clock,
        CancellationToken cancellationToken
    ) =>
        options.Direct is var (server, credentials) ? Task.FromResult(Of(server, credentials, options.Place, clock))
        : options.Kubeconfig is { } file ? KubeconfigLogin.ReadAsync(file, options.Context, clock, cancellationToken)
        : Task.FromResult(PodLogin.Read(options.Variable, options.AccountFolder, clock));

    public void Dispose()
    {
        Certificate?.Dispose();
        foreach (var certificate in CertificateChain.Concat(Authorities ?? []))
        {
            certificate.Dispose();
        }

        (Credential as IDisposable)?.Dispose();
    }

    private static ApiLogin Of(Uri server, ClientCredentials credentials, string place, TimeProvider clock) =>
        new(server)
        {
            Authorities = PemFiles.Authorities(credentials.Authority, place),
            Certificate = PemFiles.Client(credentials.Certificate, credentials.Key, place, clock).Certificate,
        };
}
