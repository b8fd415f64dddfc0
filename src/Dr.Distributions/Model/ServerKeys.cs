using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Nodes;

namespace Dr.Distributions.Model;

/// <summary>The secrets in the data directory of a server. The datastore holds its certificate authorities, encrypted with the token.</summary>
public sealed record ServerKeys(IReadOnlyList<BundleFile> Files)
{
    public static readonly ArtifactName Artifact = ArtifactName.Parse("distribution/keys.tar");

    private const string TokenFile = "token";
    private const string AgentTokenFile = "agent-token";
    private const string EncryptionFile = "cred/encryption-config.json";
    private static readonly string[] s_administrator =
    [
        "tls/server-ca.crt",
        "tls/client-admin.crt",
        "tls/client-admin.key",
    ];

    public BundleFile Token => Require(TokenFile);

    /// <summary>It can only join agents, if the cluster has one of its own.</summary>
    public BundleFile AgentToken => Find(AgentTokenFile) ?? Token;

    /// <summary>Null if the distribution does not encrypt Secrets.</summary>
    public BundleFile? Encryption => Find(EncryptionFile);

    /// <summary>Identifies the cluster on its nodes.</summary>
    public Digest? Authority => KeyReading.PublicKey(Require(s_administrator[0]));

    public ClientCredentials Administrator => CredentialsOf(s_administrator);

    /// <exception cref="HostException">The machine cannot be read.</exception>
    public static async Task<ServerKeys> ReadAsync(
        IHost host,
        NodeSettings settings,
        CancellationToken cancellationToken
    ) =>
        await ReadAsync(
            host,
            settings,
            [TokenFile, AgentTokenFile, EncryptionFile, .. s_administrator],
            cancellationToken
        );

    /// <summary>The certificate with which a server's API server logs in to etcd.</summary>
    /// <exception cref="HostException">The machine cannot be read, or has none.</exception>
    public static async Task<ClientCredentials> ReadEtcdClientAsync(
        IHost host,
        NodeSettings settings,
        CancellationToken cancellationToken
    )
    {
        string[] names = ["tls/etcd/server-ca.crt", "tls/etcd/client.crt", "tls/etcd/client.key"];
        return (await ReadAsync(host, settings, names, cancellationToken)).CredentialsOf(names);
    }

    /// <summary>Issues a new certificate for etcd, whose key stays on this machine.</summary>
    /// <inheritdoc cref="ReadEtcdClientAsync" path="/exception"/>
    public static async Task<ClientCredentials> IssueEtcdClientAsync(
        IHost host,
        NodeSettings settings,
        Func<BundleFile, BundleFile, ClientCredentials> issue,
        CancellationToken cancellationToken
    )
    {
        string[] names = ["tls/etcd/server-ca.crt", "tls/etcd/server-ca.key"];
        var keys = await ReadAsync(host, settings, names, cancellationToken);
        return issue(keys.Require(names[0]), keys.Require(names[1]));
    }

    /// <summary>Connects to one API server as the administrator.</summary>
    /// <remarks>A type whose conversion webhook is down stays busy, so the client does not wait long for that.</remarks>
    public Task<ApiClient> ConnectAsync(
        string address,
        int port,
        TimeProvider clock,
        CancellationToken cancellationToken
    ) =>
        ApiClient.ConnectAsync(
            new()
            {
                Direct = (new UriBuilder(Uri.UriSchemeHttps, address, port).Uri, Administrator),
                ThrottleTimeout = TimeSpan.FromSeconds(20),
            },
            clock,
            cancellationToken
        );

    private static async Task<ServerKeys> ReadAsync(
        IHost host,
        NodeSettings settings,
        string[] names,
        CancellationToken cancellationToken
    ) =>
        new(
            await RemoteFiles.ReadAsync(
                host,
                [.. names.Select(name => $"{settings.ServerFolder}/{name}")],
                cancellationToken
            )
        );

    private ClientCredentials CredentialsOf(string[] names) =>
        new(KeyReading.Text(Require(names[0])), KeyReading.Text(Require(names[1])), KeyReading.Text(Require(names[2])));

    private BundleFile? Find(string name) =>
        Files.FirstOrDefault(file => file.Path.EndsWith($"/server/{name}", StringComparison.Ordinal));

    private BundleFile Require(string name) =>
        Find(name)
        ?? throw new HostException(
            $"the data directory has no server/{name}",
            "check that the server has started there, and that Dr logs in as root or with sudo"
        );
}
