using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Dr.Infrastructure.Http;
using Dr.Infrastructure.Tls;
using k8s;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>HTTP/1.1 connections to one server, one per request in flight. Records why the server's certificate was rejected.</summary>
/// <remarks>
/// With HTTP/1.1, parallel requests spread over the API servers behind a load balancer, and a slow list blocks no other request.
/// KubernetesClient does not get the certificate authorities: with them, it installs a callback that does not check the server's name.
/// </remarks>
internal sealed class ApiTransport : IDisposable
{
    private readonly ApiLogin _login;
    private readonly Kubernetes _client;
    private readonly TimeProvider _clock;

    public ApiTransport(ApiLogin login, ClusterConnectionOptions options, TimeProvider clock)
    {
        _login = login;
        _clock = clock;
        var configuration = new KubernetesClientConfiguration
        {
            Host = login.Server.AbsoluteUri,
            TokenProvider = login.Credential,
            FirstMessageHandlerSetup = handler => Configure(handler, options),
            // why: the API server derives the default field manager from this header
            UserAgent = null,
        };
        _client = new Kubernetes(configuration, new BrokenConnections());
    }

    public Uri Server => _login.Server;

    /// <summary>Why the server's certificate was refused; null when it was not.</summary>
    public string? TlsRefusal { get; private set; }

    /// <exception cref="ClusterException">No credentials are available.</exception>
    public async Task<HttpRequestMessage> CreateMessageAsync(ApiRequest request, CancellationToken cancellationToken)
    {
        var message = request.ToMessage(Server);
        // why: the name in this header is also the name that TLS asks for and checks
        message.Headers.Host = _login.ServerName;
        await (_client.Credentials?.ProcessHttpRequestAsync(message, cancellationToken) ?? Task.CompletedTask);
        return message;
    }

    /// <summary>Discards the token of a rejected request. Returns false if the credentials cannot be renewed.</summary>
    public bool TryDiscardToken(HttpRequestMessage rejected)
    {
        (_login.Credential as RenewableToken)?.Discard(rejected.Headers.Authorization);
        return _login.Credential is RenewableToken;
    }

    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage message, CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_client.HttpClient is null, this);
        return _client.HttpClient.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
    }

    public void Dispose()
    {
        _client.Dispose();
        _login.Dispose();
    }

    private void Configure(SocketsHttpHandler handler, ClusterConnectionOptions options)
    {
        handler.AllowAutoRedirect = false;
        handler.UseCookies = false;
        handler.ConnectTimeout = options.ConnectTimeout;
        // why: after a failover of the API server's address, old connections must not be kept for ever
        handler.PooledConnectionLifetime = TimeSpan.FromMinutes(10);
        handler.Proxy = _login.Proxy is { } proxy ? new WebProxy(proxy) : null;
        handler.SslOptions = Tls();
    }

    private SslClientAuthenticationOptions Tls() =>
        new()
        {
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            CertificateChainPolicy = _login.Authorities is { } authorities
                ? TrustedAuthorities.PolicyOf(authorities, _clock)
                : null,
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                Evaluate(certificate, chain, errors),
            ClientCertificateContext = _login.Certificate is { } own
                ? SslStreamCertificateContext.Create(own, _login.CertificateChain, offline: true)
                : null,
        };

    private bool Evaluate(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (_login.TrustsAnybody || errors == SslPolicyErrors.None)
        {
            TlsRefusal = null;
            return true;
        }

        TlsRefusal = CertificateRefusal.Describe(certificate as X509Certificate2, chain, errors);
        return false;
    }
}
